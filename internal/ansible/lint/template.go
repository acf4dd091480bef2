package lint

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// source is a text to parse.
type source struct {
	text       string
	expression bool
	file       string // of a template file
}

func (s source) parse() (*jinja.Template, error) {
	if s.expression {
		return jinja.ParseExpression(s.text, jinja.Syntax{})
	}
	return jinja.Parse(s.text, jinja.Syntax{File: s.file, IsFile: s.file != ""})
}

// problem is a fault of a source, or a plugin in it that hrun does not implement.
type problem struct {
	text    string // empty for a plugin that the bridge may have
	line    int    // within the source; 0 if unknown
	certain bool   // to fail if the source is evaluated

	kind   plugins.Kind
	plugin string
	cause  error // says what to install; may be nil

	gap string // what keeps a survey from knowing all needs of the source, or ""
}

// addProblems records those of a source. A place without a line is that of a template file.
func (k *check) addProblems(of value.Place, certain bool, all []problem) {
	for _, p := range all {
		at := of
		at.Line = cmp.Or(at.Line, p.line)
		k.survey.plugin(at, p.kind, p.plugin)
		k.survey.gap(at, p.gap)
		if p.text != "" {
			k.record(finding(at, p.plugin, p.text, p.cause), certain && p.certain && !k.Listing)
		} else if certain && p.certain {
			k.try(at, python.Templates)
		}
	}
}

// branches matches a source that may leave a part of itself unevaluated.
var branches = lazyregexp.New(`\b(if|for|and|or|macro)\b`)

func (k *check) problems(s source) []problem {
	all, known := k.texts[s]
	if known {
		return all
	}
	t, err := s.parse()
	if err != nil {
		all = append(all, s.problem(err, true), problem{gap: "a template that hrun cannot parse"})
	} else {
		straight := !branches().MatchString(s.text)
		for _, err := range t.Unsupported() {
			all = append(all, k.templatePlugin(s, err, straight))
		}
		for _, f := range t.Tree().Filters {
			if kind := filterOrTest(f.Test); k.survey != nil && k.Bridge.Redefines(kind, f.Name) {
				all = append(all, problem{kind: kind, plugin: f.Name, line: f.Line})
			}
		}
		for _, name := range t.Lookups() {
			all = append(all, k.lookup(name, straight)...)
			if project.ShortName(name) == "config" {
				all = append(all, problem{gap: "the lookup config, which needs ansible-core for some settings"})
			}
		}
		if t.ComputesLookup() {
			all = append(all, problem{gap: "a lookup whose name is not a constant"})
		}
	}
	k.texts[s] = all
	return all
}

// problem moves the line out of the text, so that equal problems can be grouped.
func (s source) problem(err error, certain bool) problem {
	p := problem{text: err.Error(), certain: certain}
	if rest, ok := strings.CutPrefix(p.text, s.file+":"); ok && s.file != "" {
		number, text, _ := strings.Cut(rest, ": ")
		if line, err := strconv.Atoi(number); err == nil {
			p.line, p.text = line, text
		}
	}
	return p
}

// values checks the templates anywhere in the nodes, which may be nil.
func (k *check) values(certain bool, nodes ...*value.Node) {
	for _, n := range nodes {
		if n == nil || n.Place.Sealed { // a finding could quote a secret
			continue
		}
		if n.Kind == value.Text && (strings.Contains(n.Text, "{{") || strings.Contains(n.Text, "{%")) {
			k.addProblems(n.Place, certain, k.problems(source{text: n.Text}))
		}
		k.list(certain, n.Items)
		for i := range n.Pairs {
			k.values(certain, &n.Pairs[i].Value)
		}
	}
}

func (k *check) list(certain bool, lists ...[]value.Node) {
	for _, list := range lists {
		for i := range list {
			k.values(certain, &list[i])
		}
	}
}

func (k *check) conditions(certain bool, conditions []value.Node) {
	for _, n := range conditions {
		if n.IsTemplate() { // as older releases of Ansible allow
			k.values(false, &n)
		} else if n.Kind == value.Text && strings.TrimSpace(n.Text) != "" && !n.Place.Sealed {
			k.addProblems(n.Place, certain, k.problems(source{text: n.Text, expression: true}))
		}
	}
}

// setsDelimiters reports whether the arguments of the template module replace {{ or the like.
func setsDelimiters(args value.Node) bool {
	return slices.ContainsFunc(args.Pairs, func(e value.Entry) bool { return strings.HasSuffix(e.Key, "_string") })
}

// templateFile checks the source of the template module, if it is in one of the usual places
// and has the usual delimiters.
func (k *check) templateFile(v walk.Visit, certain bool) {
	var src value.Node
	for _, args := range v.Args {
		if args.IsTemplate() || setsDelimiters(args) {
			return
		}
		if n, ok := args.Get("src"); ok {
			src = n
		}
	}
	dir := filepath.Dir(v.Place.File)
	if v.In != nil {
		dir = v.In.Dir
	}
	path := paths.FirstExisting([]string{filepath.Join(dir, "templates", src.Text), filepath.Join(dir, src.Text)})
	if src.Text == "" || src.IsTemplate() || filepath.IsAbs(src.Text) || path == "" {
		return
	}
	data, err := input.File(context.Background(), path, project.MaxFileSize)
	if text := string(data); err == nil && !strings.HasPrefix(text, value.VaultHeader) {
		path = k.Loader.Shown(path)
		k.addProblems(value.Place{File: path}, certain, k.problems(source{text: text, file: path}))
	}
}
