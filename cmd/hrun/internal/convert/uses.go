package convert

import (
	"bytes"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// uses is what some Jinja reads.
type uses struct {
	names           []string
	optional        map[string]bool // by name: every use allows it to be undefined
	tested          []string        // the names that some use allows to be undefined
	groups          []string
	lists, mappings []string        // the names that it seems to loop over
	parts           []jinja.Mention // what it reads of them
	bound           []string        // the names that it reads only after it has bound them, perhaps in a branch
	indirect        []string        // the texts that may name a variable, as in hostvars
	templates       []string        // that it loads; "*" is any
	runtime         string          // what it calls that must run when its task does
	partial         bool            // it looks up a computed key without a default, or a first item
	fragile         bool            // it is meant to fail for some values
	computes        bool            // it does more than print variables
	searches        bool            // for files, with first_found
	opaque          bool            // it cannot be read
}

func (a *uses) add(b uses) {
	for _, name := range b.names {
		if a.optional == nil {
			a.optional = map[string]bool{}
		}
		if before, has := a.optional[name]; has {
			a.optional[name] = before && b.optional[name]
		} else {
			a.names, a.optional[name] = append(a.names, name), b.optional[name]
		}
	}
	a.indirect, a.templates = append(a.indirect, b.indirect...), append(a.templates, b.templates...)
	a.tested, a.groups = append(a.tested, b.tested...), append(a.groups, b.groups...)
	a.lists = append(a.lists, b.lists...)
	a.mappings = append(a.mappings, b.mappings...)
	a.searches = a.searches || b.searches
	a.parts, a.bound = append(a.parts, b.parts...), append(a.bound, b.bound...)
	a.partial = a.partial || b.partial
	a.computes = a.computes || b.computes
	a.runtime, a.fragile, a.opaque = max(a.runtime, b.runtime), a.fragile || b.fragile, a.opaque || b.opaque
}

// usesOf returns what the templates in a value read.
func (p *pkg) usesOf(n value.Node) (all uses) {
	if n.IsTemplate() {
		return p.usesIn(n.Text)
	}
	for _, item := range n.Items {
		all.add(p.usesOf(item))
	}
	for _, e := range n.Pairs {
		all.add(p.usesOf(value.Node{Kind: value.Text, Text: e.Key}))
		all.add(p.usesOf(e.Value))
	}
	return all
}

// conditionUses returns what conditions read.
func (p *pkg) conditionUses(conditions ...value.Node) (all uses) {
	for _, n := range conditions {
		all.add(p.conditionUses(n.Items...))
		if n.IsTemplate() {
			all.add(p.usesIn(n.Text))
			all.add(p.usesIn("{{ " + strings.NewReplacer("{{", "", "}}", "").Replace(n.Text) + " }}"))
		} else if n.Kind == value.Text {
			all.add(p.usesIn("{{ " + n.Text + " }}"))
		}
	}
	return all
}

func (p *pkg) usesIn(text string) (all uses) {
	if all, ok := p.parsed[text]; ok {
		return all
	}
	defer func() { p.parsed[text] = all }()
	template, err := jinja.Parse(text, jinja.Syntax{})
	tree, errTree := syntax.Parse(text, syntax.Options{LiteralBackslashes: true})
	if err != nil || errTree != nil {
		return uses{runtime: "a template that cannot be parsed", opaque: true, indirect: wordscan.Words(text)}
	}
	found := template.Uses()
	all.parts = found.Mentions
	for _, v := range found.Variables {
		if !slices.ContainsFunc(found.Mentions, func(m jinja.Mention) bool { return m.Name == v.Name }) && slices.Contains(found.Locals, v.Name) {
			all.bound, all.parts = append(all.bound, v.Name), append(all.parts, jinja.Mention{Name: v.Name})
			continue
		}
		if v.Name == "ansible_facts" && !slices.Contains([]string{"", "get", "keys", "items"}, v.Key) {
			v.Name = "ansible_" + v.Key
		}
		optional := v.Need == jinja.Optional || slices.Contains(found.Locals, v.Name)
		all.add(uses{names: []string{v.Name}, optional: map[string]bool{v.Name: optional}})
		if optional {
			all.tested = append(all.tested, v.Name)
		} else if v.Name == "groups" && v.Key != "" {
			all.groups = append(all.groups, v.Key)
		}
	}
	all.computes = slices.ContainsFunc(tree.Body, func(s syntax.Statement) bool {
		if output, ok := s.(*syntax.Output); ok {
			_, plain := jinja.MentionOf(output.Value)
			return !plain || len(tree.Body) == 1 && tree.TrailingNewlines > 0 // only text keeps the newline
		}
		_, isText := s.(*syntax.Data)
		return !isText
	})
	for _, t := range found.Templates {
		all.templates = append(all.templates, t.Name)
	}
	for _, call := range tree.Calls {
		name, _ := call.Function.(*syntax.Name)
		switch plugin := pluginOf(call); {
		case plugin == "template" && len(found.Templates) == 0:
			found.Dynamic = true
		case plugin == "vars" || plugin == "varnames":
			all.add(uses{names: []string{"vars"}})
		case call.Lookup() && !slices.Contains(strings.Fields("template env first_found dict items list flattened subelements nested together sequence"), plugin):
			all.runtime = "the lookup " + plugin
		case name != nil && name.Name == "now":
			all.runtime = "the time"
		}
	}
	for _, f := range tree.Filters {
		if slices.Contains(strings.Fields("random shuffle password_hash strftime exists file directory"), f.Name) {
			all.runtime = "the value of " + f.Name
		}
	}
	if found.Dynamic {
		all.templates = append(all.templates, "*")
	}
	for _, inner := range found.Texts {
		if slices.Contains(all.names, "hostvars") || slices.Contains(all.names, "vars") {
			all.indirect = append(all.indirect, inner)
		}
		if jinja.IsTemplate(inner) && len(inner) < len(text) {
			all.add(p.usesIn(inner))
		}
	}
	for _, m := range collectionUse().FindAllStringSubmatch(text, -1) {
		all.mappings = append(all.mappings, m[1])
		all.lists = append(all.lists, m[2])
	}
	computed := strings.NewReplacer("['", "", `["`, "", " [", "", "([", "").Replace(text)
	all.partial = strings.Contains(computed, "[") && !strings.Contains(text, "default") ||
		slices.ContainsFunc(tree.Filters, func(f *syntax.Filter) bool { return f.Name == "first" || f.Name == "last" })
	all.searches = slices.ContainsFunc(tree.Calls, func(call *syntax.Call) bool { return pluginOf(call) == "first_found" })
	all.fragile = all.searches || strings.Contains(text, "mandatory") || strings.Contains(text, "undef(")
	return all
}

var collectionUse = lazyregexp.New(`(\w+)\s*(?:\.(?:items|keys|values|get)\(|\|\s*(?:dict2items|dictsort|combine))|\bfor [\w, ]+ in (\w+)\s*(?:-?%|if |\| *sort)`)

// pluginOf returns the name of a lookup plugin, or "".
func pluginOf(call *syntax.Call) string {
	if call.Lookup() && len(call.Positional) > 0 {
		if c, ok := call.Positional[0].(*syntax.Constant); ok {
			name, _ := c.Value.(string)
			return strings.TrimPrefix(name, "ansible.builtin.")
		}
	}
	return ""
}

// onlyExpression returns the expression that a template consists of, or nil.
func onlyExpression(n value.Node) syntax.Expr {
	tree, err := syntax.Parse(n.Text, syntax.Options{LiteralBackslashes: true, NoHeader: true})
	if err == nil && len(tree.Body) == 1 {
		if output, ok := tree.Body[0].(*syntax.Output); ok {
			return output.Value
		}
	}
	return nil
}

// templateUses returns what a template of the role reads, or any if the name is "*".
func (p *pkg) templateUses(name string) (all uses) {
	for _, file := range p.files("templates") {
		if name != "*" && path.Base(file) != path.Base(name) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(p.dir, file))
		if err != nil || bytes.HasPrefix(text, []byte(value.VaultHeader)) {
			return uses{runtime: "a template that cannot be read", opaque: true}
		}
		all.add(p.usesIn(string(text)))
	}
	return all
}

// closure adds what the variables and templates that are used read in turn.
func (u *unit) closure(c context, direct uses) (all uses) {
	all.add(direct)
	var loaded []string
	for names, templates, bound := 0, 0, 0; names < len(all.names) || templates < len(all.templates) || bound < len(all.bound); {
		if bound < len(all.bound) { // it may be the variable after all, if the role has one
			name := all.bound[bound]
			if _, isLocal := c.local(name); isLocal || u.find(name) != nil || u.tainted[name] || slices.Contains(u.registered, name) {
				all.add(uses{names: []string{name}, optional: map[string]bool{name: true}, tested: []string{name}})
			}
			bound++
			continue
		}
		if names == len(all.names) {
			if name := all.templates[templates]; !slices.Contains(loaded, name) {
				loaded = append(loaded, name)
				all.add(cached(u.templates, name, func() uses { return u.templateUses(name) }))
			}
			templates++
			continue
		}
		name := all.names[names]
		if l, ok := c.local(name); ok && l.node != nil {
			all.add(u.usesOf(*l.node))
		} else if v := u.find(name); !ok && v != nil {
			for _, n := range v.values {
				all.add(u.usesOf(n))
			}
		}
		names++
	}
	return all
}
