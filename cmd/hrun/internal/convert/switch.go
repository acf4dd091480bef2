package convert

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/value"
)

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
		if len(ch.names) > 1 || ch.optional {
			var err error
			n, err = u.skippingUndefined(c, n)
			if err != nil {
				return statement{}, err
			}
		}
		e, err := u.printed(c, n)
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
	var heads, bodies []string
	before, after := u.taint, u.taint
	for i, o := range ch.options {
		u.taint = before // a host takes only one of the files
		s, _ := u.needing(func() (statement, error) { return write(c, o.file), nil })
		after = taint{facts: slices.Concat(after.facts, u.taint.facts[len(before.facts):]), all: after.all || u.taint.all}
		if same := slices.Index(bodies, s.code()); same >= 0 {
			heads[same] += ", " + cases[i].Code
		} else {
			heads, bodies = append(heads, cases[i].Code), append(bodies, s.code())
		}
	}
	u.taint = after
	var code string
	for i, head := range heads {
		code += fmt.Sprintf("case %s:\n%s", head, bodies[i])
	}
	if !ch.optional && ch.names[len(ch.names)-1].IsTemplate() {
		code += "default:\n" + u.failure(gocode.Concat(gocode.String("there are no tasks for "), names[len(names)-1]))
	}
	return statement{body: "switch " + subject.Code + " {\n" + code + "}\n"}, nil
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
