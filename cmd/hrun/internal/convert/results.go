package convert

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/typed"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/value"
)

// result is what a task registers. Go has the task's step and, in a function of After, its result,
// under the same name.
type result struct {
	name, code string
	at         context
	work       typed.Work // zero if the task stays YAML
	earlier    *result    // of the same name
	skippable  bool
	neverFails bool
	ranAnyway  bool // it is a command whose failure is ignored, and which has then changed the host
	looped     bool // it has a step for each item, and only tells whether any has changed
	stepless   bool // it is part of a task that stays YAML
}

// register notes the result of a task, and returns the statement that keeps its step if that is needed.
func (u *unit) register(c context, r *result, step string) string {
	t := c.task
	if t.Register == nil {
		return step + "\n"
	}
	r.name, r.at, r.earlier = t.Register.Text, c, u.results[t.Register.Text]
	r.code = u.nameOf(t, gocode.Unexported(r.name), gocode.Unexported(r.name+" result"))
	u.results[r.name] = r
	u.produced[t]++
	r.looped = t.Loop != nil && !c.yaml
	switch {
	case !slices.Contains(u.previous.log.used, t):
		return step + "\n"
	case r.looped:
		if u.produced[t] > 1 {
			u.decide(decision{is: yamlResult, name: r.name})
		}
		u.fields = append(u.fields, r.code+" []recipes.Step")
		return fmt.Sprintf("r.%s = append(r.%[1]s, %s)\n", r.code, step)
	case !u.decided[decision{is: shared, task: t}]:
		return r.code + " := " + step + "\n"
	case c.loop || u.produced[t] > 1: // the field could keep an earlier step
		u.decide(decision{is: yamlResult, name: r.name})
		r.stepless = true
	}
	u.fields = append(u.fields, r.code+" recipes.Step")
	return "r." + r.code + " = " + step + "\n"
}

// hideResult notes that a name may now stand for a result of which Go has no step.
func (u *unit) hideResult(c context, name string) {
	u.results[name] = &result{name: name, at: c, stepless: true, earlier: u.results[name]}
}

// needResult notes that the interpreter reads a result.
func (u *unit) needResult(c context, name string) {
	u.decide(decision{is: yamlResult, name: name})
	for r := u.results[name]; r != nil; r = r.earlier {
		for _, block := range r.at.guards { // a task that is skipped registers that
			if !slices.Contains(c.guards, block) {
				u.decide(decision{is: pushedDown, task: block})
			}
		}
	}
}

// usable reports whether Go has the result that the current task would see.
func (u *unit) usable(c context, r *result) bool {
	skipped := slices.ContainsFunc(r.at.includes, func(t *project.Task) bool { return !slices.Contains(c.includes, t) })
	if r.stepless || skipped && r.earlier != nil || c.yaml && u.is(yamlResult, r.name) || u.produced[r.at.task] < u.previous.produced[r.at.task] && skipped {
		return false
	}
	for _, after := range r.at.afters { // the function that has the step must also have this task
		if slices.ContainsFunc(c.afters, func(p position) bool { return p.task() == after.task() }) {
			continue
		}
		i := slices.IndexFunc(c.path, func(p position) bool { return p.list[0] == after.list[0] })
		if i < 0 {
			return false
		}
		u.until[after.task()] = max(u.until[after.task()], c.path[i].index)
	}
	return true
}

// step returns the code of a result's step.
func (u *unit) step(c context, r *result) string {
	t, scope := r.at.task, r.at.scope
	u.log.used = append(u.log.used, t)
	if len(scope) > len(c.scope) || !slices.Equal(scope, c.scope[:len(scope)]) || len(scope) == 0 && len(c.files) > 0 {
		u.decide(decision{is: shared, task: t})
	}
	if u.decided[decision{is: shared, task: t}] {
		return "r." + r.code
	}
	return r.code
}

// readResult translates a result.
func (u *unit) readResult(c context, r *result) (expr.Value, error) {
	if r.looped || !u.usable(c, r) {
		return expr.Value{}, runtimeError{r.name}
	}
	var keys func(prefix string) expr.Value
	keys = func(prefix string) expr.Value {
		return expr.Value{Key: func(key string) (expr.Value, error) {
			v, ok := r.key(prefix + key)
			if !ok && prefix+key == "stat" {
				return keys("stat."), nil
			} else if !ok {
				return v, runtimeError{r.name + "." + prefix + key}
			}
			if !slices.Contains(c.open, r) {
				u.decide(decision{opens, r.name, c.task})
			}
			return v, nil
		}}
	}
	return keys(""), nil
}

func (r *result) key(key string) (expr.Value, bool) {
	maySkip := r.skippable || r.at.depth > 0
	switch {
	case key == "changed" && (r.ranAnyway && r.at.task.Module == "command" || r.at.try || r.work.Tasks == nil && r.survivesFailure()):
		// A command that fails has changed the host unless its program is missing, and Go cannot tell these apart.
		return expr.Value{}, false
	case key == "changed" && r.ranAnyway:
		return expr.Of(gocode.Or(gocode.Code("%s.Changed", r.code), gocode.Binary(gocode.Code("%s.Err", r.code), "!=", gocode.Code("nil"))), shape.Bool), true
	case key == "changed":
		return expr.Of(gocode.Code("%s.Changed", r.code), shape.Bool), true
	case key == "skipped": // only a skipped task has this key
		v := expr.Of(gocode.Code("%s.Skipped", r.code), shape.Bool)
		v.Defined = v.Expr
		return v, true
	case key == "failed":
		v := expr.Of(gocode.Binary(gocode.Code("%s.Err", r.code), "!=", gocode.Code("nil")), shape.Bool)
		v.Uncertain = maySkip
		if r.neverFails {
			v.Expr = gocode.Bool(false)
		}
		return v, true
	case r.work.Result == nil:
		return expr.Value{}, false
	}
	e, kind, ok := r.work.Result(key, r.code)
	v := expr.Value{Expr: e, Type: typeOf(kind), Uncertain: maySkip}
	if ok && strings.HasPrefix(key, "stat.is") {
		v.Defined, _, _ = r.work.Result("stat.exists", r.code)
	}
	return v, ok
}

// unopened returns the results that a task reads, and that no function around it has.
func (u *unit) unopened(c context, t *project.Task) (needed []*result) {
	for _, name := range u.registered {
		if r := u.results[name]; r != nil && u.decided[decision{opens, name, t}] && !slices.Contains(c.open, r) &&
			(!u.is(yamlResult, name) || !slices.Contains(u.previous.log.yaml, t)) && u.usable(c, r) {
			needed = append(needed, r)
		}
	}
	return needed
}

// after writes the current task, and those that belong with it, in a function that gets a result. It
// returns the index of the last one, which is less than to.
func (u *unit) after(c context, needed []*result, to int) (statement, int) {
	at, r := c.path[len(c.path)-1], needed[0]
	last := min(max(at.index, u.until[at.task()]), to-1)
	for last+1 < to && u.decided[decision{opens, r.name, at.list[last+1]}] {
		last = min(max(last+1, u.until[at.list[last+1]]), to-1)
	}
	step := u.step(c, r)
	c.path, c.afters, c.open = c.path[:len(c.path)-1], with(c.afters, at), with(c.open, r)
	f := u.function(c, ", "+r.code+" recipes.Result", func(c context) (string, bool) { return u.span(c, at.list, at.index, last+1) })
	return statement{body: fmt.Sprintf("h.After(%s, %s)\n", step, f)}, last
}

// ifChanged takes a condition that only asks whether earlier tasks have changed something out of a
// list, and returns it as an option of a step.
func (u *unit) ifChanged(c context, when []value.Node) (option string, rest []value.Node) {
	for i, n := range when {
		if len(c.afters) > 0 {
			break
		}
		var steps, lists []string
		names := changedIn(n)
		for _, name := range names {
			switch r := u.results[name]; {
			case r == nil || r.survivesFailure() || len(r.at.afters) > 0 || !u.usable(c, r):
			case r.looped:
				u.log.used = append(u.log.used, r.at.task)
				lists = append(lists, "r."+r.code)
			default:
				steps = append(steps, u.step(c, r))
			}
		}
		if len(names) == 0 || len(steps)+len(lists) < len(names) {
			continue
		}
		args := strings.Join(steps, ", ")
		if lists != nil {
			if steps != nil {
				lists = append(lists, "[]recipes.Step{"+args+"}")
			}
			u.helpers["anyOf"], args = anyOf, "anyOf("+strings.Join(lists, ", ")+")..."
		}
		return ".IfChanged(" + args + ")", slices.Delete(slices.Clone(when), i, i+1)
	}
	return "", when
}

// survivesFailure reports whether the role goes on after the task has failed. IfChanged would then count
// a change that was only begun.
func (r *result) survivesFailure() bool {
	ignore, has := r.at.effective(r.at.task.Keywords).Get("ignore_errors")
	return r.at.try || r.at.task.FailedWhen != nil || has && !isConstant(ignore, false) && !waitsInCheck(ignore)
}

const anyOf = `// anyOf joins the steps of loops for IfChanged, which needs one even if they had no items.
func anyOf(lists ...[]recipes.Step) []recipes.Step {
	return append(slices.Concat(lists...), recipes.Step{})
}`

// onlyAskedForChange reports whether all conditions that read a result are of the kind that
// [unit.ifChanged] takes.
func (u *unit) onlyAskedForChange(name string) bool {
	only := true
	u.within(func(t *project.Task) {
		for _, n := range t.When {
			only = only && (!slices.Contains(u.conditionUses(n).names, name) || changedIn(n) != nil)
		}
	}, u.tasks...)
	return only
}

// changedIn is [changedResults] for a condition as it is written.
func changedIn(condition value.Node) []string {
	tree, err := syntax.ParseExpression(condition.Text)
	if err != nil {
		return nil
	}
	return changedResults(tree.Body[0].(*syntax.Output).Value)
}

// changedResults returns the names in "a is changed or b.changed", or nil for another expression.
func changedResults(x syntax.Expr) []string {
	nameOf := func(x syntax.Expr, ok bool) []string {
		if n, is := x.(*syntax.Name); is && ok {
			return []string{n.Name}
		}
		return nil
	}
	switch n := x.(type) {
	case *syntax.Attribute:
		return nameOf(n.Of, n.Name == "changed")
	case *syntax.Filter:
		if n.Name == "bool" {
			return changedResults(n.Subject)
		}
		return nameOf(n.Subject, n.Name == "changed" && n.Test)
	case *syntax.Binary:
		left, right := changedResults(n.Left), changedResults(n.Right)
		if test, ok := n.Left.(*syntax.Filter); ok && n.Operator == "and" && slices.Equal(nameOf(test.Subject, test.Name == "defined"), right) {
			return right
		} else if n.Operator == "or" && left != nil && right != nil {
			return append(left, right...)
		}
	}
	return nil
}
