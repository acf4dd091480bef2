package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
)

type converted struct {
	vars.Flat `hrun:"exact"`
}

func (converted) On(*recipes.Host) error { return nil }

func (l *lab) portWithoutSource() {
	dir := filepath.Dir(l.write("roles/app/doc.go", "package app\n"))
	l.roles = append(l.roles, program.CompiledRole{Dir: paths.Real(dir), New: func() any { return &converted{} }})
}

func TestRunStartsAfterAPortWithoutItsSource(t *testing.T) {
	l := newLab(t, "a")
	l.portWithoutSource()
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

func TestRunStartsOnAnotherHostAfterAPortWithoutItsSource(t *testing.T) {
	for name, plays := range map[string]string{
		"linear": "- {hosts: all, gather_facts: false, roles: [app, other]}",
		"free":   "- {hosts: all, gather_facts: false, roles: [app, other], strategy: free}",
		"serial": "- {hosts: all, gather_facts: false, roles: [app, other], serial: 1, order: reverse_sorted}",
		"hosts from facts": `
- {hosts: a, roles: [app]}
- hosts: "{{ 'b' if hostvars.a.ansible_system is defined else '!all' }}"
  gather_facts: false
  tasks: [{name: later, ` + echo("later") + `}]`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b", "c")
			l.portWithoutSource()
			l.goRole("roles/other", func(h *recipes.Host, s *appState) error {
				if h.Name == "b" {
					s.log(h, "later")
				}
				return nil
			})
			b := playbook.Playbook{Files: []string{l.write("site.yml", plays)}, StartAt: "*later"}
			l.apply(b)
			l.expect(l.read("b/log"), "later")
			b.StartAt = "inside"
			l.fails("the role app may have one", b)
		})
	}
}

func TestRunStartsOnAnotherWorkerAfterAPortWithoutItsSource(t *testing.T) {
	for _, keyword := range []string{"strategy: linear", "strategy: free", "serial: 1"} {
		t.Run(keyword, func(t *testing.T) {
			f := newFleet(t, map[string]string{"site.yml": site("- hosts: all\n  roles: [../roles/app, ../roles/other]\n  " + keyword)})
			f.portWithoutSource()
			f.goRole("roles/other", func(h *recipes.Host, s *appState) error {
				if h.Name == "b1" {
					s.log(h, "later")
				}
				return nil
			})
			for name, fails := range map[string]bool{"*later": false, "inside": true} {
				f.recipe = func(checkout string) recipes.Recipe {
					return playbook.Playbook{Files: []string{filepath.Join(checkout, "site.yml")}, StartAt: name}
				}
				got, err := f.transcript(&durabletest.Engine{})
				if fails && !strings.Contains(fmt.Sprint(err), "may have one") || !fails && (err != nil || f.read("hosts.d/b1/log") != "later") {
					t.Errorf("%s: %v\n%s", name, err, got)
				}
			}
		})
	}
}

func TestRunStartsInAGoRoleThatAHostSkips(t *testing.T) {
	const source = "// Package app is a role, converted from YAML.\npackage app\n\nfunc on() {\n\t// first\n\tstep()\n}\n"
	for name, c := range map[string]struct {
		port bool
		err  error // of the role's code
	}{
		"written in Go":   {},
		"port":            {port: true},
		"port that fails": {port: true, err: os.ErrInvalid},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				if !c.port {
					s.log(h, "first")
				}
				return c.err
			})
			if c.port {
				l.write("roles/app/role.go", source)
			}
			b := l.play("\nroles: [{role: app, when: false}]\ntasks: [{name: second, " + echo("second") + "}, {name: third, " + echo("third") + "}]")
			b.StartAt = "third"
			l.apply(b)
			b.StartAt = "*first"
			l.apply(b)
			l.expect(l.read("a/log"), "third second third")
		})
	}
}

func TestRunDoesNotStartAtATaskThatItsTagsLeaveOut(t *testing.T) {
	l := newLab(t, "a")
	b := l.play("\ntasks: [{name: here, tags: never, " + echo("first") + "}, {" + echo("second") + "}, {name: here, " + echo("third") + "}]")
	b.StartAt = "here"
	l.apply(b)
	l.expect(l.read("a/log"), "third")

	b = l.play("\ntasks: [{name: here, tags: never, " + echo("first") + "}, {include_tasks: '{{ inventory_hostname }}.yml'}]")
	b.StartAt = "here"
	l.apply(b)
	if got := fmt.Sprint(l.warnings()); !strings.Contains(got, `no selected task is named "here"`) {
		t.Errorf("the warnings are %q", got)
	}
}

func TestRunThatNeverStartsWarnsIfItsLastPlayHasNoHosts(t *testing.T) {
	l := newLab(t, "a")
	l.write("a.yml", "- ping:")
	for first, warns := range map[string]bool{"here": false, "elsewhere": true} {
		b := l.play("\ntasks: [{name: here, " + echo("first") + "}, {include_tasks: '{{ inventory_hostname }}.yml'}]")
		b.Files = append(b.Files, l.write("last.yml", `- {hosts: "{{ target | default('nobody') }}", tasks: [ping: ]}`))
		b.StartAt = first
		l.apply(b)
		if got := fmt.Sprint(l.warnings()); strings.Contains(got, "no selected task") != warns {
			t.Errorf("from %s, the warnings are %q", first, got)
		}
	}
}

func TestRunCannotStartInASkippedPlayAfterAPortWithoutItsSource(t *testing.T) {
	l := newLab(t, "a", "b")
	l.portWithoutSource()
	l.options.Limit = "a"
	for _, pattern := range []string{"nobody", "b"} {
		site := l.write("site.yml", `
- {hosts: all, gather_facts: false, roles: [app]}
- {hosts: "{{ '`+pattern+`' }}", tasks: [{name: later, ping: }]}`)
		l.fails("the role app may have one", playbook.Playbook{Files: []string{site}, StartAt: "later"})
	}
}
