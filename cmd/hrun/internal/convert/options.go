package convert

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// options returns the calls of a step's methods that stand for a task's keywords.
func (u *unit) options(c context, t *project.Task, s *source) (code string, err error) {
	_, notifies := s.keywords.Get("notify")
	ignores := slices.ContainsFunc(s.keywords, func(e value.Entry) bool { return e.Key == "ignore_errors" || e.Key == "timeout" })
	ignored := (areConstant(t.FailedWhen, false) || u.judges(t) && !ignores && !c.try) && !notifies
	if t.FailedWhen != nil && !ignored {
		return "", noEquivalent("failed_when")
	}
	if user, err := u.becomes(c, s.keywords); err != nil {
		return "", err
	} else if !user.IsZero() {
		code = ".As(" + user.Code + ")"
	}
	for _, e := range s.keywords {
		seconds, isNumber := shape.IntOf(e.Value)
		switch {
		case e.Key == "vars", e.Key == "environment" && s.hasEnvironment, e.Key == "check_mode" && isConstant(e.Value, false):
		case e.Key == "become", e.Key == "become_user":
		case e.Key == "notify":
			var handlers string
			handlers, err = u.notified(c, itemsOf(e.Value))
			code += handlers
		case e.Key == "tags":
			var tags []gocode.Expr
			for _, n := range itemsOf(e.Value) {
				if n.IsTemplate() || strings.ContainsAny(n.Text, ", \t\n") || slices.Contains([]string{"", "all", "tagged", "untagged"}, n.Text) {
					return "", noEquivalent("tags")
				}
				tags = append(tags, gocode.String(n.Text))
			}
			code += gocode.Call(".Tags", tags...).Code
		case e.Key == "timeout" && isNumber:
			code += fmt.Sprintf(".Timeout(%d * time.Second)", seconds)
		case e.Key == "ignore_errors" && isConstant(e.Value, true) && !notifies:
			ignored = true
		case e.Key == "ignore_errors" && waitsInCheck(e.Value):
		case isConstant(e.Value, false) && e.Key != "diff":
		default:
			err = noEquivalent(e.Key)
		}
		if err != nil {
			return "", err
		}
	}
	if t.Until != nil || t.Retries != nil {
		option, err := retry(t, u.modules[t.Module].Command)
		code += option
		if err != nil || t.FailedWhen != nil {
			return "", noEquivalent("until")
		}
	}
	if ignored {
		code += ".IgnoreFailure()"
	}
	return code, nil
}

// retry returns the option for a task that is repeated until it succeeds.
func retry(t *project.Task, isCommand bool) (string, error) {
	if t.Register == nil || len(t.Until) != 1 {
		return "", errors.ErrUnsupported
	}
	test := strings.Replace(compact(t.Until[0].Text), t.Register.Text, "$", 1)
	ok := slices.Contains(strings.Fields("$issuccess $issucceeded $issuccessful $isnotfailed not$isfailed not$.failed"), test)
	if !ok && (!isCommand || test != "$.rc==0") {
		return "", errors.ErrUnsupported
	}
	numbers := []int{3, 5} // Ansible's defaults
	for i, n := range []*value.Node{t.Retries, t.Delay} {
		if n != nil {
			numbers[i], ok = shape.IntOf(*n)
			if !ok || numbers[i] < 1 {
				return "", errors.ErrUnsupported
			}
		}
	}
	return fmt.Sprintf(".Retry(%d, %d*time.Second)", numbers[0]+1, numbers[1]), nil
}

// becomes returns the user that a task's keywords make it run as, or zero.
func (u *unit) becomes(c context, keywords value.Layer) (gocode.Expr, error) {
	become, has := keywords.Get("become")
	user, named := keywords.Get("become_user")
	switch {
	case !has && !named:
		return gocode.Expr{}, nil
	case has && !isConstant(become, true):
		return gocode.Expr{}, noEquivalent("become")
	case !has && u.prologue == "": // the play may become, or not
		return gocode.Expr{}, noEquivalent("become_user")
	case named:
		return u.value(c, user, shape.New(shape.Text), true)
	}
	u.differsOnce(c.task.Place, "become means root, whatever become_user the play or the inventory has")
	return gocode.String("root"), nil
}

// waitsInCheck reports whether the keyword ignore_errors holds only in a check, which lets a typed task wait instead.
func waitsInCheck(ignore value.Node) bool {
	return slices.Contains([]string{"{{ansible_check_mode}}", "{{ansible_check_mode|bool}}"}, compact(ignore.Text))
}

// withoutCheckMode takes out the conditions that only keep a task out of a check. A typed task
// changes nothing there, and waits if it needs an earlier change.
func (u *unit) withoutCheckMode(c context, t *project.Task, when []value.Node) []value.Node {
	if _, has := c.effective(t.Keywords).Get("check_mode"); has {
		return when
	}
	return slices.DeleteFunc(slices.Clone(when), func(n value.Node) bool {
		skips := slices.Contains([]string{"notansible_check_mode", "notansible_check_mode|bool"}, compact(n.Text))
		if skips {
			u.differsOnce(t.Place, `a check also plans the typed tasks that had the condition "not ansible_check_mode"`)
		}
		return skips
	})
}

// simplified returns a command without the conditions on its status that only restate what happens
// anyway, as linters like to see them. Since a failure must end the host for that, it may not be ignored.
func (u *unit) simplified(c context, task *project.Task) *project.Task {
	if task.Register == nil || !u.modules[task.Module].Command || argumentsHave(task, "creates") || argumentsHave(task, "removes") {
		return task
	}
	is := func(conditions []value.Node, test string) bool {
		return len(conditions) == 1 && compact(conditions[0].Text) == task.Register.Text+test
	}
	t := *task
	if is(t.FailedWhen, ".rc!=0") {
		t.FailedWhen = nil
	}
	_, ignored := c.effective(t.Keywords).Get("ignore_errors")
	if changes := is(t.ChangedWhen, ".rc==0"); t.FailedWhen == nil && !ignored && !c.try && (changes || is(t.ChangedWhen, ".rc!=0")) {
		t.ChangedWhen = []value.Node{{Kind: value.Boolean, Text: strconv.FormatBool(changes)}}
	}
	if len(t.FailedWhen) == len(task.FailedWhen) && slices.EqualFunc(t.ChangedWhen, task.ChangedWhen, value.Node.Same) {
		return task
	}
	return &t
}

// judges reports whether failed_when decides by the result of a command, which Go can do after it.
func (u *unit) judges(t *project.Task) bool {
	return t.FailedWhen != nil && t.Register != nil && u.modules[t.Module].Command && t.Loop == nil && !areConstant(t.FailedWhen, false) &&
		!argumentsHave(t, "creates") && !argumentsHave(t, "removes")
}

func argumentsHave(t *project.Task, name string) bool {
	_, has := argumentsOf(t).Get(name)
	return has
}

// verdict returns the statement that fails the host if the conditions of failed_when hold for a result.
func (u *unit) verdict(c context, r *result) (code string, err error) {
	step, own := u.step(c, r), *r
	own.neverFails, own.skippable = false, false
	u.results[r.name] = &own
	defer func() { u.results[r.name] = r }()
	c.afters, c.open = with(c.afters, c.path[len(c.path)-1]), with(c.open, &own)
	f := u.function(c, ", "+r.code+" recipes.Result", func(c context) (string, bool) {
		failed := expr.Of(gocode.Not(gocode.Code("%s.Skipped", r.code)), shape.Bool)
		var texts []string
		for _, n := range c.task.FailedWhen {
			v, problem := u.condition(c, u.translator(c).Assuming(failed), n, false)
			if problem != nil {
				err = fmt.Errorf("in its keyword failed_when, %w", problem)
				return "", false
			}
			failed, texts = expr.And(failed, v), append(texts, strings.Join(strings.Fields(n.Text), " "))
		}
		return statement{condition: failed.Expr, body: u.failure(gocode.String("failed because " + strings.Join(texts, " and ")))}.code(), false
	})
	return fmt.Sprintf("h.After(%s, %s)\n", step, f), err
}
