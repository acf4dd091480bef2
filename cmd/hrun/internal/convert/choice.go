package convert

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// choice is the files of the role that an include can name.
type choice struct {
	names    []value.Node // without their directory; the first that exists counts
	options  []option
	optional bool // it is no error if none exists
	looped   bool // the task's loop gives the names
}

type option struct{ name, file string }

var errNoChoice = errors.New("its file is not known to be one of the role's")

// choice finds the files that include_tasks or include_vars can come to.
func (u *unit) choice(c context, t *project.Task, target value.Node) (ch choice, err error) {
	terms, dirs := []value.Node{target}, []string{""}
	compact := strings.NewReplacer(" ", "", `"`, "'", "ansible.builtin.", "", "\n", "").Replace(target.Text)
	search, looksUp := strings.CutPrefix(compact, "{{lookup('first_found',")
	if t.Loop != nil && t.Loop.Lookup == "" && compact == "{{"+loopVariable(t.Loop)+"}}" {
		query := strings.NewReplacer(" ", "", `"`, "'", "ansible.builtin.", "", "\n", "").Replace(t.Loop.Items.Text)
		query = strings.NewReplacer("{{q(", "{{query(", ",wantlist=True", "").Replace(query)
		search, ch.looped = strings.CutPrefix(strings.Replace(query, ",errors='ignore'", "", 1), "{{query('first_found',")
		looksUp, ch.optional = ch.looped, strings.Contains(query, ",errors='ignore'")
	}
	switch l, isLocal := c.local(strings.TrimSuffix(search, ")}}")); {
	case looksUp && isLocal && l.node != nil:
		var skips bool
		terms, dirs, skips = firstFound(*l.node)
		ch.optional = ch.looped && (ch.optional || skips)
	case ch.looped:
		return ch, errNoChoice
	case t.Loop != nil && project.ShortName(t.Loop.Lookup) == "first_found" && compact == "{{"+loopVariable(t.Loop)+"}}":
		terms, dirs, ch.optional = firstFound(t.Loop.Items)
		ch.looped = true
	}
	kind := strings.TrimPrefix(t.Module, "include_")
	bases := []string{kind, ".", path.Dir(u.relative(t.Place.File))}
	if kind == "tasks" && (ch.looped || looksUp) {
		bases[0] = "files"
	}
	settled := false // an earlier name always exists
	for _, term := range terms {
		found, written := false, strings.TrimSpace(term.Text)
		for _, dir := range dirs {
			name, options, ok := u.matches(path.Join(dir, written), bases)
			if !ok || term.Kind != value.Text {
				return ch, errNoChoice
			}
			for _, o := range options {
				if kind == "tasks" && (isMain(o.file) || u.startsWithFact(name) && slices.Contains(u.namedFiles(), o.name)) {
					continue
				}
				if len(ch.options) > 0 && path.Dir(o.file) != path.Dir(ch.options[0].file) {
					return ch, errNoChoice // the order of the directories would matter
				}
				if !settled && !slices.Contains(ch.options, o) {
					ch.options = append(ch.options, o)
				}
			}
			if !found && !settled && len(options) > 0 {
				found, term.Text = true, name
				ch.names = append(ch.names, term)
			}
		}
		settled = settled || found && !term.IsTemplate()
	}
	if len(ch.options) == 0 {
		return ch, errNoChoice
	}
	return ch, nil
}

// firstFound reads the terms of the lookup first_found.
func firstFound(n value.Node) (terms []value.Node, dirs []string, optional bool) {
	if len(n.Items) == 1 && n.Items[0].Kind == value.Mapping {
		n = n.Items[0]
	}
	if n.Kind != value.Mapping {
		return itemsOf(n), []string{""}, false
	}
	files, _ := n.Get("files")
	paths, _ := n.Get("paths")
	skip, _ := n.Get("skip")
	for _, p := range itemsOf(paths) {
		dirs = append(dirs, p.Text)
	}
	if dirs == nil {
		dirs = []string{""}
	}
	optional, _ = value.ParseBool(skip.Text)
	return itemsOf(files), dirs, optional
}

// matches returns the files that a name with templates can stand for, and the name without its
// directory. It reports false if the name may lead out of the role.
func (u *unit) matches(name string, bases []string) (short string, all []option, ok bool) {
	hole := regexp.MustCompile(`(?s)\{\{.*?\}\}`)
	if first := hole.FindString(name); strings.HasPrefix(name, first+"/") && strings.Trim(first, "{} ") == "role_path" {
		name, bases = name[len(first)+1:], []string{"."}
	}
	literal, _, _ := strings.Cut(name, "{")
	dir := literal[:strings.LastIndex(literal, "/")+1]
	short = name[len(dir):]
	parts := hole.Split(short, -1)
	if path.IsAbs(name) || strings.Contains(name, "{%") || len(parts) > 1 && (dir == "" && path.Ext(parts[len(parts)-1]) == "" || strings.Contains(strings.Join(parts, ""), "/")) {
		return "", nil, false
	}
	for i, p := range parts {
		parts[i] = regexp.QuoteMeta(p)
	}
	pattern := regexp.MustCompile("^" + strings.Join(parts, "[^/]*") + "$")
	for _, base := range bases {
		for _, file := range u.files(".") {
			isNew := !slices.ContainsFunc(all, func(o option) bool { return o.name == path.Base(file) })
			if path.Dir(file) == path.Join(base, dir) && pattern.MatchString(path.Base(file)) && isNew && (len(parts) == 1 || !isMain(file) && file[0] != '.') {
				all = append(all, option{path.Base(file), file})
			}
		}
		if len(all) > 0 && len(parts) > 1 { // other directories hold other things
			break
		}
	}
	return short, all, true
}

// startsWithFact reports whether a name starts with a template, and reads only facts.
func (u *unit) startsWithFact(name string) bool {
	return strings.HasPrefix(name, "{{") && !slices.ContainsFunc(u.usesIn(name).names, func(name string) bool { return !strings.HasPrefix(name, "ansible_") })
}

// namedFiles returns the files that the role includes by name. They are not among those that a
// name such as "{{ ansible_os_family }}.yml" means.
func (u *unit) namedFiles() []string {
	if u.named == nil {
		u.named = []string{}
		pattern := regexp.MustCompile(`(?m)(?:include|include_tasks|import_tasks|file):\s*["']?([\w./-]+)["']?\s*$`)
		for _, file := range u.files("tasks") {
			for _, m := range pattern.FindAllStringSubmatch(u.text(file), -1) {
				u.named = append(u.named, path.Base(m[1]))
			}
		}
	}
	return u.named
}

// choose writes a switch with a case for each file of a choice.
func (u *unit) choose(c context, ch choice, write func(context, string) statement) (statement, error) {
	if !ch.names[0].IsTemplate() {
		return write(c, ch.options[0].file), nil
	}
	var names, cases []gocode.Expr
	ending := path.Ext(ch.options[0].name)
	if slices.ContainsFunc(ch.names, func(n value.Node) bool { return path.Ext(n.Text) != ending }) {
		ending = ""
	}
	for _, n := range ch.names {
		n.Text = strings.TrimSuffix(n.Text, ending)
		e, err := u.value(c, n, shape.New(shape.Text), true)
		if err != nil {
			return statement{}, err
		}
		names = append(names, e)
	}
	for _, o := range ch.options {
		cases = append(cases, gocode.String(strings.TrimSuffix(o.name, ending)))
	}
	subject := names[0]
	if len(names) > 1 {
		subject = gocode.Call("firstFound", append([]gocode.Expr{gocode.List("string", cases...)}, names...)...)
		u.helpers["firstFound"] = `// firstFound returns the first of the names that is available, or "".
func firstFound(available []string, names ...string) string {
	if i := slices.IndexFunc(names, func(name string) bool { return slices.Contains(available, name) }); i >= 0 {
		return names[i]
	}
	return ""
}`
	}
	c.depth++
	c.includes = with(c.includes, c.task)
	before, code := u.known, "switch "+subject.Code+" {\n"
	var after expr.Known
	var heads, bodies []string
	if ch.optional {
		after = before.With()
	}
	for i, o := range ch.options {
		u.known = before
		s := write(u.block(c), o.file)
		if same := slices.Index(bodies, s.code()); same >= 0 {
			heads[same] += ", " + cases[i].Code
		} else {
			heads, bodies = append(heads, cases[i].Code), append(bodies, s.code())
		}
		if after == nil {
			after = u.known.With()
		}
		after = both(after, u.known)
	}
	for i, head := range heads {
		code += fmt.Sprintf("case %s:\n%s", head, bodies[i])
	}
	if u.known = after; !ch.optional && ch.names[len(ch.names)-1].IsTemplate() {
		kind := map[string]string{"include_vars": "variables", "include_tasks": "tasks"}[c.task.Module]
		code += "default:\n" + u.failure(gocode.Concat(gocode.String("there are no "+kind+" for "), names[len(names)-1]))
	}
	return statement{body: code + "}\n"}, nil
}
