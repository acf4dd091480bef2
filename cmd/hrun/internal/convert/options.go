package convert

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// options returns the calls of a step's methods that stand for a task's keywords.
func (u *unit) options(c context, t *project.Task, s *source) (code string, err error) {
	_, notifies := s.keywords.Get("notify")
	ignored := areConstant(t.FailedWhen, false) && !notifies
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
		case e.Key == "vars", e.Key == "environment" && s.hasEnvironment:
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
		case isConstant(e.Value, false) && e.Key != "diff" && e.Key != "check_mode":
		default:
			err = noEquivalent(e.Key)
		}
		if err != nil {
			return "", err
		}
	}
	if t.Until != nil || t.Retries != nil {
		return "", noEquivalent("until")
	}
	if ignored {
		code += ".IgnoreFailure()"
	}
	return code, nil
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
		u.note(c.task.Place, Differs, "the inventory's ansible_become and ansible_become_user no longer override the keywords")
		return u.printed(c, user)
	}
	u.note(c.task.Place, Differs, "become means root, whatever the play or the inventory says")
	return gocode.String("root"), nil
}

// waitsInCheck reports whether the keyword ignore_errors holds only in a check, which lets a typed task wait instead.
func waitsInCheck(ignore value.Node) bool {
	return slices.Contains([]string{"{{ansible_check_mode}}", "{{ansible_check_mode|bool}}"}, compact(ignore.Text))
}
