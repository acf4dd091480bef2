package convert

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// function is the method for a file of tasks.
type function struct {
	name, file string
	signature  string // after the name
	body       string
}

// include writes a call of include_tasks.
func (u *unit) include(c context, t *project.Task) (statement, error) {
	ch, err := u.choice(c, t, t.Target())
	switch {
	case err != nil:
		return statement{}, err
	case t.RunOnce != nil || t.NoLog != nil && !isConstant(*t.NoLog, false) || t.IgnoreErrors != nil:
		return statement{}, errors.New("one of its keywords has no equivalent")
	case t.Apply != nil && t.Apply.Vars != nil:
		return statement{}, errors.New("it applies variables")
	}
	for _, o := range ch.options {
		if _, err := u.load(o.file); err != nil {
			u.fail(err)
			return statement{}, err
		} else if slices.Contains(c.files, o.file) {
			return statement{}, errors.New("it includes its own file")
		}
	}
	// Its tags are not inherited in Ansible. Go cannot tag a function alone.
	passed := project.Keywords{Tags: slices.DeleteFunc(slices.Clone(t.Tags), func(n value.Node) bool { return n.Text == "always" })}
	if len(passed.Tags) > 0 && (t.Apply == nil || len(t.Apply.Tags) == 0) {
		u.note(t.Place, Differs, "the included tasks inherit the tags of the include")
	}
	if len(t.Tags) == 0 && len(c.tags()) == 0 && u.anyWithin(t, func(t *project.Task) bool { return len(t.Tags) > 0 }) {
		u.note(t.Place, Differs, "a tag now selects the tasks of an included file that have it, even if the include does not")
	}
	loop := t.Loop
	if ch.looped {
		loop = nil
	}
	return u.repeated(c, loop, slices.Concat(c.when, t.When), func(c context) (statement, error) {
		// The tasks inherit the conditions of the blocks around the include, but not its own.
		c.outer = with(c.outer, passed)
		if t.Apply != nil {
			c.when, c.outer = with(c.when, t.Apply.When...), with(c.outer, *t.Apply)
		}
		if loop != nil { // its tasks see what any of them has set for an earlier item
			u.setByInterpreter(t)
		}
		return u.choose(c, ch, func(c context, file string) statement {
			tasks, _ := u.load(file) // it has been loaded
			return u.call(c, filepath.Join(u.dir, file), tasks)
		})
	})
}

// call writes the method for a file of tasks, unless it has the same already, and returns its call.
func (u *unit) call(c context, file string, tasks []*project.Task) statement {
	file = u.relative(file)
	c.files = with(c.files, file)
	before := u.returns
	body := u.list(c, tasks)
	if body == "" {
		return statement{}
	}
	used := gocode.Identifiers(body)
	parameters, args := []string{"h *recipes.Host"}, []string{"h"}
	add := func(name, typ string) {
		if used[name] && !slices.Contains(args, name) {
			parameters, args = append(parameters, name+" "+typ), append(args, name)
		}
	}
	for _, l := range slices.Backward(c.locals) {
		if l.Type.Kind != shape.Unknown {
			add(l.Code, u.types.Go(l.Type, ""))
		}
	}
	f := function{file: file, signature: "(" + strings.Join(parameters, ", ") + ")", body: body}
	fails := u.returns > before
	if fails {
		f.signature += " error"
		f.body += "return nil\n"
	}
	variant := 0
	for _, other := range u.functions {
		if other.file == file && other.signature == f.signature && other.body == f.body {
			f.name = other.name
		} else if other.file == file {
			variant++
		}
	}
	if f.name == "" {
		stem := strings.TrimPrefix(strings.TrimSuffix(file, path.Ext(file)), "tasks/")
		f.name = u.methodName(fmt.Sprint(file, variant), gocode.Unexported(stem), gocode.Unexported(stem+" tasks"))
		u.functions = append(u.functions, f)
	}
	code := fmt.Sprintf("r.%s(%s)", f.name, strings.Join(args, ", "))
	if fails {
		code = "if err := " + code + "; err != nil {\nreturn err\n}"
	}
	return statement{body: code + "\n"}
}
