package playbook_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
)

type converted struct {
	vars.Flat `hrun:"exact"`
}

func (converted) On(*recipes.Host) error { return nil }

func TestRunStartsAfterAPortWithoutItsSource(t *testing.T) {
	l := newLab(t, "a")
	dir := filepath.Dir(l.write("roles/app/doc.go", "package app\n"))
	l.roles = append(l.roles, program.CompiledRole{Dir: paths.Real(dir), New: func() any { return &converted{} }})
	l.write("roles/other/tasks/main.yml", "- {name: last, "+echo("last")+"}")
	b := playbook.Playbook{Files: []string{l.write("site.yml", `
- hosts: all
  gather_facts: false
  pre_tasks: [{name: first, `+echo("first")+`}]
  roles: [app]
  tasks: [{name: later, `+echo("later")+`}]
- {hosts: all, gather_facts: false, roles: [other]}
- {hosts: "!all", gather_facts: false}`)}}
	startAt := func(name, want string, warns bool) {
		t.Helper()
		l.write("a/log", "")
		b.StartAt = name
		l.apply(b)
		l.expect(l.read("a/log"), want)
		if got := strings.Join(l.warnings(), "\n"); strings.Contains(got, "deploy the role's source") != warns {
			t.Errorf("%s: the warnings are %q", name, got)
		}
	}
	startAt("first", "first later last", false)
	startAt("later", "later last", true)
	startAt("last", "last", true)
	startAt("other : last", "last", false)
	for _, b.StartAt = range []string{"inside", "app : inside"} {
		l.fails("the role app may have one", b)
	}
	l.write("roles/app/role.go", "package app\n")
	startAt("later", "later last", false)
}
