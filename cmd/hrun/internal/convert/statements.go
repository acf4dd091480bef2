package convert

import (
	"errors"
	"fmt"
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
	outer  []project.Keywords // that it inherits, without their conditions
	when   []value.Node       // of the blocks whose conditions are pushed down
	locals []local
	files  []string // of tasks, that are being included
	depth  int      // the conditions and loops

	try     bool
	handler bool
	yaml    bool // the interpreter evaluates it
}

func with[T any](list []T, more ...T) []T { return append(slices.Clip(list), more...) }

// statement is the code of one task.
type statement struct {
	comment   string
	condition gocode.Expr // may be zero
	body      string
	items     string // that the body loops over, if that is all it does
}

func (s statement) isConditional() bool { return !s.condition.IsZero() && s.condition.Const == nil }

// code returns the statement without its comment.
func (s statement) code() string {
	if !s.isConditional() || s.body == "" {
		return s.body
	}
	return "if " + s.condition.Code + " {\n" + s.body + "}\n"
}

// list writes tasks.
func (u *unit) list(c context, tasks []*project.Task) string {
	var all []statement
	for _, t := range tasks {
		c.task = t
		used := u.log.used
		switch s, n := u.statement(c, t), len(all)-1; {
		case s.body == "":
			u.log.used = used // or their variables would be unused
		case n >= 0 && s.isConditional() && all[n].condition.Code == s.condition.Code:
			all[n].body = all[n].comment + all[n].body + "\n" + s.comment + s.body
			all[n].comment = ""
		default:
			all = append(all, s)
		}
	}
	var parts []string
	for _, s := range all {
		parts = append(parts, s.comment+s.code())
	}
	return strings.Join(parts, "\n")
}

// statement writes a task in Go, or else as YAML.
func (u *unit) statement(c context, t *project.Task) (s statement) {
	err := u.attempt(func() (err error) {
		switch {
		case t.Role != nil || t.Module == "include_role":
			err = errors.New("it runs another role")
		case t.Vars != nil && len(t.Vars.Pairs) > 0:
			err = errors.New("it has variables of its own, which the play may override or read")
		case t.Register != nil:
			err = fmt.Errorf("it registers %s, which the rest of the play may read", t.Register.Text)
		case t.Block != nil:
			s, err = u.group(c, t)
		case t.Module == "include_tasks":
			s, err = u.include(c, t)
		default:
			u.count(t, true)
			s, err = u.leaf(c, t)
		}
		return err
	})
	if err != nil {
		return u.asYAML(c, t, err)
	}
	isLeaf := t.Block == nil && t.Module != "include_tasks"
	if isLeaf || t.Block != nil && !t.Block.Imported && (s.isConditional() || !strings.HasPrefix(s.body, "//")) {
		s.comment = gocode.Comment(strings.Join(strings.Fields(t.Name), " "))
	}
	return s
}

func (u *unit) count(t *project.Task, typed bool) {
	u.log.tasks = append(u.log.tasks, counted{t, typed})
}

// condition translates one condition, which stays Jinja if it has to.
func (u *unit) condition(c context, t expr.Translator, n value.Node) (v expr.Value, err error) {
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
	if err != nil {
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
		v, err := u.condition(c, u.translator(c).Assuming(joined), n)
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
		return statement{}, nil
	} else if condition.IsZero() || condition.Const == true {
		return write(c)
	}
	known := u.known
	u.known = known.With(condition.IfTrue...)
	c.depth++
	s, err := u.needing(func() (statement, error) { return write(c) })
	u.known = known
	s.condition = gocode.And(condition.Expr, s.condition)
	return s, err
}

// needing writes code that not every host reaches. A variable that Go reads only in such code is
// deferred, since the role works without a valid value for it on the other hosts.
func (u *unit) needing(write func() (statement, error)) (statement, error) {
	from := len(u.log.open)
	s, err := write()
	if s.isConditional() { // it may read them before its body does
		s = statement{body: s.code()}
	}
	var names []gocode.Expr
	for _, name := range slices.Compact(slices.Sorted(slices.Values(u.log.open[from:]))) {
		if u.isDeferred(name) {
			names = append(names, gocode.String(name))
		}
	}
	u.log.open = u.log.open[:from]
	if names != nil && s.body != "" {
		s.body, s.items = gocode.Call("vars.Need", append([]gocode.Expr{gocode.Code("h")}, names...)...).Code+"\n"+s.body, ""
	}
	return s, err
}

func (u *unit) isDeferred(name string) bool {
	return !u.find(name).fact && !slices.Contains(u.previous.log.open, name)
}

// function returns a function literal with some tasks.
func (u *unit) function(c context, tasks []*project.Task) string {
	returns := u.returns
	body := u.list(c, tasks)
	u.returns = returns
	return "func(h *recipes.Host) error {\n" + body + "return nil\n}"
}

// group writes a block or an import.
func (u *unit) group(c context, t *project.Task) (statement, error) {
	b := t.Block
	for _, name := range u.usesWithin(t).names {
		if strings.HasPrefix(name, "ansible_failed_") && len(b.Rescue) > 0 {
			return statement{}, runtimeError{name}
		}
	}
	// Ansible evaluates the conditions again for each task, and one that is skipped registers that.
	when := slices.Concat(c.when, t.When)
	read := u.closure(c, u.conditionUses(when...)).names
	isRead := func(name string) bool { return slices.Contains(read, name) }
	varies := c.runsOnce(t) || u.anyWithin(t, func(t *project.Task) bool {
		return t.RunOnce != nil || t.Register != nil || u.setsVariables(t) || slices.ContainsFunc(localsOf(t), isRead)
	})
	var condition expr.Value
	err := u.attempt(func() (err error) {
		if varies {
			return errors.ErrUnsupported
		}
		var variables []string
		u.within(func(t *project.Task) { variables = append(variables, loopVariables(t.Loop)...) }, t)
		condition, err = u.conditionsAround(c, when, variables)
		return err
	})
	c.when, c.outer = nil, with(c.outer, t.Keywords)
	if err != nil {
		c.when, condition = when, expr.Value{}
	}
	return u.guarded(c, condition, func(c context) (s statement, err error) {
		switch {
		case b.Imported && len(b.Tasks) > 0:
			return u.call(c, b.Tasks[0].Place.File, b.Tasks), nil
		case len(b.Rescue)+len(b.Always) == 0:
			s.body = u.list(c, b.Tasks)
			return s, nil
		}
		part := func(method string, tasks []*project.Task) {
			c.try = true
			if len(tasks) > 0 || method == "h.Try" {
				s.body += method + "(" + u.function(c, tasks) + ")"
			}
		}
		part("h.Try", b.Tasks)
		part(".Rescue", b.Rescue)
		part(".Always", b.Always)
		s.body += "\n"
		return s, nil
	})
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

// printed translates a value to text. A template stays Jinja if it has to.
func (u *unit) printed(c context, n value.Node) (e gocode.Expr, err error) {
	if !n.IsTemplate() {
		return u.translator(c).Node(n, shape.New(shape.Text), "")
	}
	err = u.attempt(func() error {
		t := u.translator(c)
		v, err := t.Template(n.Text)
		if err == nil {
			e, err = t.As(v, shape.Text)
		}
		return err
	})
	if err != nil && !u.mayOmit(c, n) {
		return u.jinja(c, "vars.Eval[string]", n, u.usesOf(n))
	}
	return e, err
}
