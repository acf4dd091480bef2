package playbook_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
)

func TestRolesWithoutTheirSourceKeepTheirNames(t *testing.T) {
	l := newLab(t, "a")
	l.apply(onAll(func(h *recipes.Host) error { return errors.Join(missingWeb(h), missingDB(h)) }))
	l.expect(l.read("a/log"), "web web db db")
}

//line /nonexistent/web/role.go:1
func missingWeb(h *recipes.Host) error {
	playbook.Task(h, echo("{{ role_name }} "+vars.Eval[string](h, "{{ role_name }}")))
	return nil
}

//line /nonexistent/db/role.go:1
func missingDB(h *recipes.Host) error {
	playbook.Task(h, echo("{{ ansible_role_name }} "+vars.Eval[string](h, "{{ ansible_role_name }}")))
	return nil
}
