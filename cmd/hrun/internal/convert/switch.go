package convert

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/value"
)

// choose writes a switch with a case for each file of a choice.
func (u *unit) choose(c context, ch choice, write func(context, string) statement) (statement, error) {
	guard, err := u.refuseOutside(c, ch, ch.before)
	if err != nil {
		return statement{}, err
	}
	otherwise, err := u.refuseOutside(c, ch, ch.after)
	if err != nil {
		return statement{}, err
	}
	if !ch.names[0].IsTemplate() {
		s := write(c, ch.options[0].file)
		s.body = guard + s.body
		return s, nil
	}
	var names, cases []gocode.Expr
	ending := path.Ext(ch.options[0].name)
	if slices.ContainsFunc(ch.names, func(n value.Node) bool { return path.Ext(n.Text) != ending }) {
		ending = ""
	}
	for _, n := range ch.names {
		n.Text = strings.TrimSuffix(n.Text, ending)
		if len(ch.names) > 1 || ch.optional {
			if n, err = u.skippingUndefined(c, n); err != nil {
				return statement{}, err
			}
		}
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
	before, code := u.known, ""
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
	u.known = after
	if !ch.optional && ch.names[len(ch.names)-1].IsTemplate() {
		kind := map[string]string{"include_vars": "variables", "include_tasks": "tasks"}[c.task.Module]
		otherwise += u.failure(gocode.Concat(gocode.String("there are no "+kind+" for "), names[len(names)-1]))
	}
	switch method := u.sharedSwitch(c, code); {
	case method != "" && otherwise != "":
		return statement{body: guard + statement{condition: gocode.Not(gocode.Call(method, subject)), body: otherwise}.code()}, nil
	case method != "":
		return statement{body: guard + gocode.Call(method, subject).Code + "\n"}, nil
	case otherwise != "":
		code += "default:\n" + otherwise
	}
	return statement{body: guard + "switch " + subject.Code + " {\n" + code + "}\n"}, nil
}

// skippingUndefined returns a name that matches no file if one of its variables is undefined, since
// first_found then goes on to the next.
func (u *unit) skippingUndefined(c context, name value.Node) (_ value.Node, err error) {
	name.Text = templateHole().ReplaceAllStringFunc(name.Text, func(hole string) string {
		read := u.usesIn(hole)
		mayLack := slices.ContainsFunc(read.names, func(name string) bool {
			_, isLocal := c.local(name)
			return !isLocal && (u.mayLack(read, name) || optionalFact(name) != nil)
		})
		if read.computes && mayLack && len(read.tested) == 0 {
			err = errors.New("it skips a name whose variable is undefined, and computes that name")
		}
		if !mayLack || read.computes {
			return hole
		}
		return strings.TrimSuffix(hole, "}}") + "| default('undefined') }}"
	})
	return name, err
}

// sharedSwitch returns the method for the cases of an include_vars if another one has the same, or "".
func (u *unit) sharedSwitch(c context, cases string) string {
	if c.task.Module != "include_vars" || gocode.Identifiers(cases)["h"] {
		return ""
	}
	if !slices.Contains(u.switches[cases], c.task.Place) {
		u.switches[cases] = append(u.switches[cases], c.task.Place)
	}
	users := u.previous.switches[cases]
	if len(users) < 2 {
		return ""
	}
	f := function{
		name: u.methodName(users[0].String(), "loadVariables"), signature: "(name string) (found bool)",
		body: "switch name {\n" + cases + "default:\nreturn false\n}\nreturn true\n",
	}
	if !slices.Contains(u.functions, f) {
		u.functions = append(u.functions, f)
	}
	return "r." + f.name
}

// refuseOutside returns the statement that fails the role if first_found would find a file in one of
// the project's directories, whose variables Go cannot know.
func (u *unit) refuseOutside(c context, ch choice, dirs []string) (string, error) {
	if len(dirs) == 0 {
		return "", nil
	}
	var paths []value.Node
	for _, dir := range dirs {
		paths = append(paths, textOf(dir))
	}
	search := mappingOf(value.Pair(c.task.Place, "files", listOf(ch.terms)), value.Pair(c.task.Place, "paths", listOf(paths)))
	c.locals = with(c.locals, local{name: "search", node: &search})
	condition := value.Node{Place: c.task.Place, Kind: value.Text, Text: "query('first_found', search, errors='ignore') | length > 0"}
	read := u.conditionUses(condition)
	read.searches = false // not among the role's own files
	found, err := u.jinja(c, "vars.When", condition, read)
	where := strings.NewReplacer("{{", "", "}}", "", " ", "").Replace(strings.Join(dirs, ","))
	u.note(c.task.Place, Differs, "the role fails if it would take its variables from %s; put those in the inventory", where)
	return statement{condition: found, body: u.failure(gocode.String("the variables in " + where + " must be in the inventory"))}.code(), err
}
