package convert

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// context is what surrounds a task. It is passed by value, and its lists are only appended to with [with].
type context struct {
	task   *project.Task
	top    *project.Task      // of the main file, at which the current statement of On starts
	outer  []project.Keywords // that it inherits, without their conditions
	when   []value.Node       // of the blocks whose conditions are pushed down
	locals []local
	files  []string // of tasks, that are being included
	unset  []string // the variables that a condition has found undefined

	path     []position      // of the task and those around it
	afters   []position      // of the tasks whose After is open
	open     []*result       // that those have as parameters
	guards   []*project.Task // the blocks whose conditions are an if
	includes []*project.Task // those that may be skipped
	scope    []int           // the blocks of Go in the current function
	depth    int             // the conditions and loops

	main, loop, try bool
	handler         bool // it is translated before the handler runs
	yaml            bool // the interpreter evaluates it
	notifies        bool // its step does, in place of the keyword notify
	literal         bool // it may read no variable
	expanding       []string
}

type position struct {
	list  []*project.Task
	index int
}

func (p position) task() *project.Task { return p.list[p.index] }

func with[T any](list []T, more ...T) []T { return append(slices.Clip(list), more...) }

// block returns the context of a new block of Go.
func (u *unit) block(c context) context {
	u.scopes++
	c.scope, c.main = with(c.scope, u.scopes), false
	return c
}

// statement is the code of one task.
type statement struct {
	comment   string
	condition gocode.Expr // may be zero
	body      string
	items     string // that the body loops over, if that is all it does
	ends      bool   // the body returns
	assigns   bool
}

func (s statement) isConditional() bool { return !s.condition.IsZero() && s.condition.Const == nil }

// code returns the statement without its comment.
func (s statement) code() string {
	if !s.isConditional() || s.body == "" {
		return s.body
	}
	return "if " + s.condition.Code + " {\n" + s.body + "}\n"
}

// list writes tasks, and reports whether they end with a return.
func (u *unit) list(c context, tasks []*project.Task) (code string, ends bool) {
	return u.span(c, tasks, 0, len(tasks))
}

func (u *unit) span(c context, tasks []*project.Task, from, to int) (code string, ends bool) {
	var all []statement
	for i := from; i < to && !ends; i++ {
		c := c
		if c.main {
			c.top = tasks[i]
			if u.decided[decision{is: needsHandler, task: c.top}] {
				all = append(all, statement{body: u.declareHandlers(c)})
			}
		}
		c.task, c.path = tasks[i], with(c.path, position{tasks, i})
		var s statement
		used := u.log.used
		if needed := u.unopened(c, tasks[i]); len(needed) > 0 {
			s, i = u.after(c, needed, to)
		} else {
			s = u.statement(c, tasks[i])
		}
		ends = s.ends && !s.isConditional()
		switch n := len(all) - 1; {
		case s.body == "":
			u.log.used = used // or their variables would be unused
		case n >= 0 && s.isConditional() && all[n].condition.Code == s.condition.Code && !all[n].assigns && !all[n].ends && !strings.Contains(all[n].body, ":="):
			all[n].body = all[n].comment + all[n].body + "\n" + s.comment + s.body
			all[n].comment, all[n].assigns, all[n].ends = "", s.assigns, s.ends
		default:
			all = append(all, s)
		}
	}
	var parts []string
	for _, s := range all {
		if s.body != "" {
			parts = append(parts, s.comment+s.code())
		}
	}
	return strings.Join(parts, "\n"), ends
}

// consequence is a reason to keep a task as YAML that may itself result from an earlier pass keeping it.
// The first reason is the one to report.
type consequence struct{ error }

// statement writes a task in Go, or else as YAML.
func (u *unit) statement(c context, t *project.Task) (s statement) {
	assignments := len(u.log.tasks)
	err := u.attempt(func() (err error) {
		inner := c.withVars(t.Keywords)
		switch {
		case t.Role != nil || t.Module == "include_role":
			err = errors.New("it runs another role")
		case t.Block != nil:
			s, err = u.group(inner, t)
		case t.Module == "include_tasks":
			s, err = u.include(inner, t)
		default:
			u.count(t, true)
			s, err = u.leaf(inner, u.simplified(c, t))
		}
		return err
	})
	if err != nil {
		_, follows := errors.AsType[consequence](err)
		if late, ok := errors.AsType[runtimeError](err); ok && u.is(yamlResult, late.what) {
			follows = true
		}
		if !follows || u.reasons[t] == nil {
			u.reasons[t] = err
		}
		return u.asYAML(c, t, u.reasons[t])
	}
	s.assigns = slices.ContainsFunc(u.log.tasks[assignments:], func(c counted) bool { return c.task.Module == "set_fact" || c.task.Module == "include_vars" })
	if t.Block == nil && t.Module != "include_tasks" || t.Block != nil && !t.Block.Imported && !strings.HasPrefix(s.body, "//") || s.isConditional() && t.Block != nil && !t.Block.Imported {
		s.comment = gocode.Comment(strings.Join(strings.Fields(t.Name), " "))
	}
	return s
}

func (u *unit) count(t *project.Task, typed bool) {
	u.log.tasks = append(u.log.tasks, counted{t, typed})
}

// condition translates one condition, which stays Jinja if it has to and may.
func (u *unit) condition(c context, t expr.Translator, n value.Node, orJinja bool) (v expr.Value, err error) {
	if b, ok := value.ParseBool(n.Text); ok && n.Kind == value.Boolean {
		return expr.Of(gocode.Bool(b), shape.Bool), nil
	}
	if n.Kind != value.Text || strings.TrimSpace(n.Text) == "" {
		return v, errors.New("a condition is not an expression")
	}
	err = u.attempt(func() (err error) {
		if n.IsTemplate() {
			return expr.ErrUnsupported
		}
		v, err = t.Condition(n.Text)
		return err
	})
	if err != nil && orJinja {
		e, err := u.jinja(c, "vars.When", n, u.conditionUses(n))
		return expr.Of(e, shape.Bool), err
	}
	return v, err
}

// conditions translates conditions that must all hold. The value is zero if there are none.
func (u *unit) conditions(c context, all []value.Node) (joined expr.Value, err error) {
	for _, n := range all {
		if joined.Const == false {
			break
		}
		v, err := u.condition(c, u.translator(c).Assuming(joined), n, true)
		if err != nil {
			return v, err
		}
		joined = expr.And(joined, v)
	}
	return joined, nil
}

// guarded writes what runs only if a condition holds, which may be zero.
func (u *unit) guarded(c context, condition expr.Value, write func(context) (statement, error)) (statement, error) {
	if condition.Const == false {
		u.within(func(t *project.Task) { // a task that is skipped registers that
			if t.Register != nil && !c.handler {
				u.hideResult(c, t.Register.Text)
			}
		}, c.task)
		return statement{}, nil
	} else if condition.IsZero() || condition.Const == true {
		return write(c)
	}
	otherwise := u.known.With(condition.IfFalse...)
	u.known, c = u.known.With(condition.IfTrue...), u.block(c)
	c.depth++
	s, err := write(c)
	if s.ends && !s.isConditional() {
		u.known = otherwise
	} else {
		u.known = both(u.known, otherwise)
	}
	s.condition = gocode.And(condition.Expr, s.condition)
	return s, err
}

// both returns what is known after either of two branches.
func both(a, b expr.Known) expr.Known {
	all := a.With()
	maps.DeleteFunc(all, func(p string, _ bool) bool { return !b[p] })
	return all
}

// function returns a function literal, given its parameters after h.
func (u *unit) function(c context, parameters string, write func(context) (string, bool)) string {
	known, returns := u.known, u.returns
	body, ends := write(u.block(c))
	u.known, u.returns = known, returns
	if !ends {
		body += "return nil\n"
	}
	return "func(h *recipes.Host" + parameters + ") error {\n" + body + "}"
}

// group writes a block or an import.
func (u *unit) group(c context, t *project.Task) (statement, error) {
	b := t.Block
	for _, name := range u.usesWithin(t).names {
		if strings.HasPrefix(name, "ansible_failed_") && len(b.Rescue) > 0 {
			return statement{}, runtimeError{name}
		}
	}
	// Ansible evaluates the conditions again for each task.
	when := slices.Concat(c.when, t.When)
	read := u.closure(c, u.conditionUses(when...)).names
	isRead := func(name string) bool { return slices.Contains(read, name) }
	varies := c.runsOnce(t) || u.anyWithin(t, func(t *project.Task) bool {
		return t.RunOnce != nil || slices.ContainsFunc(localsOf(t), isRead)
	})
	var condition expr.Value
	err := u.attempt(func() (err error) {
		if u.decided[decision{is: pushedDown, task: t}] || varies || slices.ContainsFunc(u.setWithin(t), isRead) {
			return errors.ErrUnsupported
		}
		condition, err = u.conditions(c, when)
		return err
	})
	c.when, c.outer = nil, with(c.outer, t.Keywords)
	if err != nil {
		c.when, condition = when, expr.Value{}
	} else if len(when) > 0 {
		c.guards, c.unset = with(c.guards, t), with(c.unset, undefinedBy(when)...)
	}
	return u.guarded(c, condition, func(c context) (s statement, err error) {
		c.main = false
		switch {
		case b.Imported && len(b.Tasks) > 0:
			return u.call(c, b.Tasks[0].Place.File, b.Tasks), nil
		case len(b.Rescue)+len(b.Always) == 0:
			s.body, s.ends = u.list(c, b.Tasks)
			return s, nil
		}
		part := func(method string, tasks []*project.Task) {
			c.try = true
			if len(tasks) > 0 || method == "h.Try" {
				s.body += method + "(" + u.function(c, "", func(c context) (string, bool) { return u.list(c, tasks) }) + ")"
			}
		}
		part("h.Try", b.Tasks)
		part(".Rescue", b.Rescue)
		part(".Always", b.Always)
		s.body += "\n"
		return s, nil
	})
}

// undefinedBy returns the variables that conditions require to be undefined.
func undefinedBy(when []value.Node) (names []string) {
	for _, n := range when {
		words := strings.Fields(n.Text)
		if len(words) > 2 && slices.Contains([]string{"is not defined", "is undefined"}, strings.Join(words[1:], " ")) {
			names = append(names, words[0])
		} else if len(words) == 4 && words[0] == "not" && words[2] == "is" && words[3] == "defined" {
			names = append(names, words[1])
		}
	}
	return names
}

// failure returns the statement that fails the role with a message.
func (u *unit) failure(message gocode.Expr) string {
	u.returns++
	return "return " + newError(message) + "\n"
}

// newError returns the code of an error with a message.
func newError(message gocode.Expr) string {
	if text, constant := message.Text(); constant { // in Go's style
		text = strings.TrimRight(text, ".:! \n")
		first, _, _ := strings.Cut(text, " ")
		if r := []rune(first); len(r) > 0 && string(r[1:]) == strings.ToLower(string(r[1:])) {
			text = string(unicode.ToLower(r[0])) + text[len(string(r[0])):]
		}
		message = gocode.String(text)
	}
	return fmt.Sprintf("errors.New(%s)", message)
}
