package playbook_test

import (
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vars"
)

type converted struct {
	vars.Flat `hrun:"exact"`
}

func (converted) On(*recipes.Host) error { return nil }

func TestRunCannotStartAfterAPortWithoutItsSource(t *testing.T) {
	l := newLab(t, "a")
	dir := filepath.Dir(l.write("roles/app/doc.go", "package app\n"))
	l.roles = append(l.roles, program.CompiledRole{Dir: paths.Real(dir), New: func() any { return &converted{} }})
	b := l.play("\nroles: [app]\ntasks: [{name: later, " + echo("later") + "}]")
	b.StartAt = "later"
	l.fails("install the role's source", b)
	l.write("roles/app/role.go", "package app\n")
	l.apply(b)
	l.expect(l.read("a/log"), "later")
}
