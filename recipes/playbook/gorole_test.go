package playbook_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (l *lab) Context() context.Context {
	return program.WithBuild(l.T.Context(), func(b *program.Build) { b.Roles = l.roles })
}

// app is a Go role whose work a test chooses.
type app struct {
	vars.Flat `prefix:"app_"`

	Dir  string `yaml:"dir" hrun:"required"`
	Name string
	Port int

	work func(*recipes.Host, *appState) error
}

type appState struct {
	app
	Home string `yaml:"app_home" hrun:"fixed"`
	Conf string `yaml:"app_conf" hrun:"assigned"`
}

func (r app) On(h *recipes.Host) error {
	s := &appState{app: r, Home: "/srv"}
	if err := vars.Bind(h, s); err != nil {
		return err
	}
	return r.work(h, s)
}

// goRole adds a Go role in a directory of the project.
func (l *lab) goRole(dir string, work func(*recipes.Host, *appState) error) {
	source := l.write(dir+"/role.go", "package role\n")
	l.roles = append(l.roles, program.CompiledRole{
		Dir: paths.Real(strings.TrimSuffix(source, "/role.go")), New: func() any { return &app{Name: "one", Port: 80, work: work} },
	})
}

func (s *appState) logs(text string) scripted {
	return scripted{sh.Script("echo " + text + " >>" + s.Dir + "/log")}
}

func (s *appState) log(h *recipes.Host, text string) recipes.Step {
	return h.Task(command.Run{Name: text, Script: s.logs(text).Script})
}

func (s *appState) conf(h *recipes.Host) recipes.Step {
	return h.Task(file.Content{Path: s.Dir + "/" + s.Name, Body: fmt.Sprintln(s.Port)})
}

func (s *appState) gate(h *recipes.Host) {
	h.Task(command.Run{Name: "gate", Script: sh.Script("test -e " + s.Dir + "/fixed")})
}

func logPort(h *recipes.Host, s *appState) error {
	s.log(h, fmt.Sprint(s.Name, s.Port))
	return nil
}

func TestHandlersCrossBetweenAPlaybookAndGo(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		restart := h.Handler("restart", s.logs(fmt.Sprint("restart", s.Port)))
		h.Handler("idle", s.logs("idle"))
		s.conf(h).Notify(playbook.Notified(h, "theirs"), restart)
		s.log(h, "role")
		return nil
	})
	b := l.play(`
pre_tasks: [{copy: {content: x, dest: "{{ dir }}/early"}, notify: "app : restart"}]
roles: [app]
tasks: [{` + echo("task") + `}]
post_tasks: [{copy: {content: x, dest: "{{ dir }}/late"}, notify: restart}]
handlers: [{name: theirs, ` + echo("theirs") + `}]`)
	l.check(b)
	planned := strings.ReplaceAll(l.results(), "=planned", "=changed")
	l.apply(b)
	l.expect(l.results(), planned)
	l.expect(l.read("a/log"), "restart80 role task restart80 theirs restart80")
	l.write("a/log", "")
	l.apply(b)
	l.expect(l.read("a/log")+l.records(), "role task")
}

func TestPendingWorkOfAGoRoleSurvivesAFailedRun(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		conf := s.conf(h).Notify(h.Handler("restart", s.logs("restart")), playbook.Notified(h, "theirs"))
		s.gate(h)
		s.log(h, "migrate").IfChanged(conf)
		return nil
	})
	b := l.play("\nroles: [app]\nhandlers: [{name: theirs, " + echo("theirs") + "}]")
	l.fails("gate", b)
	l.fails("gate", b)
	l.expect(l.read("a/log"), "")
	l.write("a/fixed", "")
	l.apply(b)
	l.apply(b)
	l.expect(l.read("a/log")+l.records(), "migrate restart theirs")
}

func TestGoRoleReactsToResults(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		kernel, known := facts.Fact[string]{Name: "word", Probe: "printf fact", Parse: func(s string) (string, error) { return s, nil }}.Of(h)
		if !known {
			return nil
		}
		h.After(h.Task(command.Run{Name: "ask", Script: "printf answer; exit 3"}).IgnoreFailure(), func(h *recipes.Host, r recipes.Result) error {
			s.log(h, fmt.Sprint(kernel, r.Status, r.Stdout, r.Err != nil))
			return nil
		})
		h.Try(func(h *recipes.Host) error { s.gate(h); return nil }).
			Rollback(func(h *recipes.Host) error { s.log(h, "rollback"); return nil }).
			Always(func(h *recipes.Host) error { s.log(h, "always"); return nil })
		return nil
	})
	b := l.play("\nroles: [app]\ntasks: [{name: later, debug: {}}]")
	l.check(b)
	if got := l.results(); !strings.Contains(got, "app : tasks after command ask=waiting") || !strings.HasSuffix(got, "later=ok") {
		t.Errorf("the check has reported %s", got)
	}
	l.fails("rolled back", b)
	l.expect(l.read("a/log"), "fact3answertrue rollback always")
}

func TestNotifiedNeedsAPlaybook(t *testing.T) {
	l := newLab(t, "a")
	l.fails(`the handler "theirs" belongs to a playbook`, recipe(func(p *recipes.Play) error {
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error { playbook.Notified(h, "theirs"); return nil }))
	}))
}

func TestUnitTestSeesThePlaybooksHandler(t *testing.T) {
	play := recipestest.Build(t, recipestest.Inventory(t, "all: {hosts: {a: }}"), recipe(func(p *recipes.Play) error {
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			h.DoThen(file.Content{Path: "/conf", Body: "x"}, playbook.Notified(h, "theirs"))
			return nil
		}))
	}))
	if story := recipestest.Simulate(t, play).Apply(); !strings.Contains(story, "handler theirs") {
		t.Errorf("the run was:\n%s", story)
	}
}
