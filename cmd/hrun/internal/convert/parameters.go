package convert

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/yamltext"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

func (p *pkg) newUnit(name string, origin project.Origin) *unit {
	u := &unit{
		pkg: p, name: name, stateName: "state", origin: origin, pass: newPass(),
		around: map[*project.Task][]project.Keywords{}, byName: map[string]*variable{}, literals: map[value.Place]*shape.Slot{},
		shared: map[*project.Task]bool{},
	}
	p.units = append(p.units, u)
	return u
}

// define adds the variables of a mapping, which may be nil, with their comments.
func (u *unit) define(all *value.Node, fixed bool) {
	if all == nil {
		return
	}
	lines := map[string]map[int]string{}
	for _, e := range all.Pairs {
		cached(lines, e.Place.File, func() map[int]string { return map[int]string{} })[e.Place.Line] = e.Key
	}
	comments := map[string]map[int]string{}
	for _, e := range all.Pairs {
		if e.Place.Sealed || e.Value.Place.Sealed {
			u.fail(value.Place{File: e.Place.File}.Errorf("the file is encrypted, and its variables would be readable in the Go source; encrypt single values instead"))
			continue
		} else if !shape.IsKey(e.Key) {
			u.fail(e.Place.Errorf("%q is not a valid name for a variable", e.Key))
			continue
		}
		if comments[e.Place.File] == nil {
			source, _ := os.ReadFile(e.Place.File) // the loader has read it
			comments[e.Place.File] = yamltext.Comments(string(source), lines[e.Place.File])
		}
		if isSetting(e.Key) {
			u.notes = append(u.notes, Note{e.Place, Differs, e.Key + " may not reach the typed tasks; set it in the inventory"})
		}
		v := u.variable(e.Key)
		v.written, v.values, v.fixed, v.fact = &e.Value, []value.Node{e.Value}, fixed, false
		v.Type, v.Null, v.comment = &shape.Type{}, e.Value.Kind == value.Null, comments[e.Place.File][e.Place.Line]
	}
}

// prepare finds what does not change from pass to pass.
func (u *unit) prepare() {
	u.within(func(t *project.Task) {
		u.localNames = append(u.localNames, localsOf(t)...)
		for _, name := range loopVariables(t.Loop) { // it would hide a step or a handler of that name
			u.names.Reserve(gocode.Unexported(name))
		}
		if t.Place.Sealed {
			u.fail(value.Place{File: t.Place.File}.Errorf("the file is encrypted, and its tasks would be readable in the Go source"))
		}
		if t.Module == "meta" && !slices.Contains([]string{"flush_handlers", "noop", "reset_connection", "clear_facts"}, t.Target().Text) {
			if u.origin.Role == nil {
				u.fail(t.Place.Errorf("meta: %s cannot be converted, since a recipe has nothing like it", t.Target().Text))
			}
			u.notes = append(u.notes, Note{t.Place, Differs, "meta: " + t.Target().Text + " works if a playbook calls the role, but not in a Go recipe"})
		}
		if t.Register != nil && t.Register.Kind != value.Text {
			u.fail(t.Place.Errorf("a register with several names cannot be converted"))
		} else if t.Register != nil && !slices.Contains(u.registered, t.Register.Text) {
			u.registered = append(u.registered, t.Register.Text)
		}
	}, slices.Concat(u.tasks, u.handlers)...)
	for i, t := range u.handlers {
		if t.Name != "" && slices.ContainsFunc(u.handlers[:i], func(earlier *project.Task) bool { return earlier.Name == t.Name }) {
			u.fail(t.Place.Errorf("two handlers are called %q; remove the first, which never runs by that name", t.Name))
		}
	}
	for _, e := range u.spec.Pairs {
		u.specify(e)
	}
	u.prefix = commonPrefix(u.variables)
	u.nameFields()
	var jinja string
	for _, file := range u.files("templates") {
		jinja += u.text(file)
	}
	find := func(pattern string) map[string]bool {
		names := map[string]bool{}
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(jinja, -1) {
			names[strings.Join(m[1:], "")] = true
		}
		return names
	}
	collections := find(` in (\w+)\s*(?:-?%|\.items|\|)|(\w+)\s*\|\s*join|(\w+) is (?:not )?(?:string|iterable|mapping|sequence)`)
	tested, printed := find(`if (\w+)\s*-?%`), find(`\{\{-?\s*(\w+)\s*-?\}\}`)
	for _, v := range u.variables {
		for _, n := range v.values {
			v.Type.Add(n)
		}
		if v.written != nil && v.written.IsTemplate() && v.Type.Kind == shape.Unknown {
			u.likeTable(v)
		}
		// A default such as "" or false often stands for a value of another type.
		if k := v.Type.Kind; v.written != nil && !v.specified && k != shape.Unknown && k < shape.List &&
			(collections[v.Name] || k == shape.Bool && isConstant(*v.written, false) && tested[v.Name] && printed[v.Name]) {
			v.Type.Kind = shape.Opaque
		}
	}
}

// likeTable gives a variable that is looked up in a table, such as one by distribution, the type of its entries.
func (u *unit) likeTable(v *variable) {
	found := regexp.MustCompile(`^\{\{\s*(\w+)\[[^]]+\]\s*(\||\}\})`).FindStringSubmatch(v.written.Text)
	if found == nil || slices.ContainsFunc(wordscan.Words(v.written.Text), func(w string) bool { return w == "join" || w == "length" }) {
		return
	}
	if table := u.find(found[1]); table != nil && table.written != nil {
		for _, e := range table.written.Pairs {
			if e.Value.Kind != value.Mapping {
				v.Type.Add(e.Value)
			}
		}
	}
}

// specify applies an option of the argument spec.
func (u *unit) specify(option value.Entry) {
	get := func(key string) value.Node {
		n, _ := option.Value.Get(key)
		return n
	}
	if !shape.IsKey(option.Key) {
		return
	}
	kinds := map[string]shape.Kind{"": shape.Text, "str": shape.Text, "path": shape.Text, "int": shape.Int, "bool": shape.Bool, "list": shape.List}
	v := u.variable(option.Key)
	v.specified, v.secret, v.Needed = true, isConstant(get("no_log"), true), isConstant(get("required"), true)
	if k := kinds[get("type").Text]; k != shape.Unknown && (v.written == nil || v.Null || v.written.IsTemplate() || k == shape.List) {
		v.Type = shape.New(k)
		if k == shape.List && get("elements").Text != "" && get("elements").Text != "list" {
			v.Type.Item.Kind = kinds[get("elements").Text]
		}
	}
	if description := itemsOf(get("description")); len(description) > 0 {
		v.comment = ""
		for _, line := range description {
			v.comment += line.Text + "\n"
		}
	}
}

// commonPrefix returns the words that most defaults start with, such as "nginx_".
func commonPrefix(all []*variable) (best string) {
	count := map[string]int{}
	var total int
	for _, v := range all {
		if !v.fixed {
			total++
			for i, r := range v.Name {
				if r == '_' && i > 0 {
					count[v.Name[:i+1]]++
				}
			}
		}
	}
	for prefix, n := range count {
		if n > 1 && n*2 > total && prefix != "ansible_" && (n > count[best] || n == count[best] && len(prefix) > len(best)) {
			best = prefix
		}
	}
	return best
}

// nameFields gives each variable its field. The role's own come first, and so get the plain names.
func (u *unit) nameFields() {
	var names gocode.Names
	names.Reserve("On", "Flat", u.name)
	for _, private := range []bool{false, true} {
		for _, v := range u.variables {
			bare := strings.TrimLeft(v.Name, "_")
			if private != (bare != v.Name) {
				continue
			}
			short := strings.TrimPrefix(bare, u.prefix)
			if v.fact {
				short = strings.TrimPrefix(bare, "ansible_")
			} else if short == "" || short[0] <= '9' {
				short = bare
			}
			other := "the " + short
			if private {
				other = "default " + short
			} else if v.fact {
				other = "host " + short
			}
			v.field = names.Take(false, gocode.Exported(short), gocode.Exported(other))
		}
	}
}
