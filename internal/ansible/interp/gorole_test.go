package interp_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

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

// scripted is the action of a handler.
type scripted struct{ Script sh.Script }

func (r scripted) Do() sh.Script { return r.Script }
func (scripted) Paid() sh.Script { return "exit 1" }

func TestGoRoleRunsWhereverARoleIsNamed(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ play, log string }{
		"roles":      {"roles: [app, app, {role: app, app_port: 1}, {role: app, vars: {app_port: 2}}]", "one80 one1 one2"},
		"import":     {"tasks: [{set_fact: {app_port: '8'}}, {import_role: {name: app}}]", "one8"},
		"loop":       {"tasks: [{include_role: {name: app}, vars: {app_port: '{{ item }}'}, loop: [1, 2]}]", "one1 one2"},
		"template":   {"tasks: [{include_role: {name: \"{{ 'ap' + 'p' }}\"}}]", "one80"},
		"dependency": {"roles: [outer]", "one7 outer"},
		"collection": {"roles: [acme.web.app]", "one80"},
		"condition":  {"roles: [{role: app, when: false, app_port: wrong}, {role: app, when: true}]", "one80"},
		"register":   {"tasks: [{command: echo 9, register: out}, {import_role: {name: app}, vars: {app_port: '{{ out.stdout }}'}}]", "one9"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", logPort)
			l.goRole("collections/ansible_collections/acme/web/roles/app", logPort)
			l.write("roles/outer/meta/main.yml", "dependencies: [{role: app, app_port: 7}]")
			l.write("roles/outer/tasks/main.yml", "- "+echo("outer"))
			b := l.play("\n" + c.play)
			l.check(b)
			l.expect(l.read("a/log"), "")
			l.apply(b)
			l.expect(l.read("a/log"), c.log)
		})
	}
}

func TestPlaySeesTheVariablesOfAGoRole(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(_ *recipes.Host, s *appState) error {
		s.Conf, s.Port = s.Home+"/conf", s.Port+1
		return nil
	})
	show := echo("{{ app_port }} {{ app_home }} {{ app_conf | default(0) }}")
	l.apply(l.play("\nvars: {app_home: /play}\npre_tasks: [" + show + "]\nroles: [app]\ntasks: [" + show + "]"))
	l.expect(l.read("a/log"), "80 /srv 0 81 /srv /srv/conf")
}

func TestTagsSelectWithinAGoRole(t *testing.T) {
	t.Parallel()
	for tags, want := range map[string]string{"web": "plain tagged failing rescue", "inner": "tagged", "risky": "failing rescue", "rare": "never", "other": ""} {
		t.Run(tags, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				s.log(h, "plain")
				s.log(h, "tagged").Tags("inner")
				h.Try(func(h *recipes.Host) error {
					h.Task(command.Run{Name: "fail", Script: s.logs("failing").Script + "; false"}).Tags("risky")
					return nil
				}).Rescue(func(h *recipes.Host) error { s.log(h, "rescue"); return nil })
				if tags == "rare" {
					s.log(h, "never").Tags("never", "rare")
				}
				return nil
			})
			l.goRole("roles/unselected", logPort)
			l.filter.Tags = []string{tags}
			l.apply(l.play("\nroles: [{role: app, tags: web}, {role: unselected, app_port: '{{ missing }}', when: missing}]"))
			l.expect(l.read("a/log"), want)
		})
	}
}

func TestGoRoleFollowsSerial(t *testing.T) {
	l := newLab(t, "a", "b")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		s.Dir = l.dir
		s.log(h, h.Name).Notify(h.Handler("restart", s.logs("restart")))
		return nil
	})
	l.apply(l.play("\nserial: 1\nroles: [app]"))
	l.expect(l.read("log"), "a restart b restart")
}

func TestGoRoleFailsBeforeAnyHostWhereThatCanBeTold(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		play, want string
		work       func(*recipes.Host, *appState) error
	}{
		"type":         {play: "roles: [{role: app, app_port: high}]", want: `role app on a and 1 more: ` + "%s" + `site.yml:4: app_port: "high" is not an integer`},
		"after a role": {play: "roles: [app, {role: app, app_port: []}]", want: "app_port"},
		"undefined":    {play: "roles: [{role: app, app_name: '{{ misspelled }}'}]", want: "misspelled"},
		"tasks_from":   {play: "tasks: [{import_role: {name: app, tasks_from: other}}]", want: "the role app is written in Go, so it cannot take tasks_from"},
		"not compiled": {play: "tasks: [{include_role: {name: stranger}, when: false}]", want: "the role stranger is written in Go, and this program was not compiled with it"},
		"own error":    {want: "too high", work: func(*recipes.Host, *appState) error { return errors.New("too high") }},
		"panic":        {want: "gorole_test.go", work: func(h *recipes.Host, _ *appState) error { return h.Work[9].Task.(error) }},
		"rolling": {want: `handler "restart": a role that a playbook calls cannot have a rolling handler`, work: func(h *recipes.Host, s *appState) error {
			h.Handler("restart", s.logs("x")).Rolling = &recipes.Rolling{Name: "r"}
			return nil
		}},
		"required": {want: "token", work: func(h *recipes.Host, _ *appState) error {
			return vars.Bind(h, &struct {
				vars.Flat
				Token string `hrun:"required"`
			}{})
		}},
		"barrier": {want: "cannot have a barrier", work: func(h *recipes.Host, _ *appState) error { h.Barrier("b"); return nil }},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			if c.work == nil {
				c.work = logPort
			} else {
				c.play = "roles: [app]"
			}
			l.goRole("roles/app", c.work)
			l.write("roles/stranger/role.go", "package role\n")
			l.fails(strings.Replace(c.want, "%s", l.dir+"/", 1), l.play("\npre_tasks: [{"+echo("early")+"}]\n"+c.play))
			l.expect(l.read("a/log"), "")
		})
	}
}

func TestGoRoleMayUseWhatOnlyTheRunDefines(t *testing.T) {
	t.Parallel()
	for name, earlier := range map[string]string{
		"set_fact":     "{set_fact: {later: 5}}",
		"include_vars": "{include_vars: more.yml}",
		"group_by":     "{group_by: {key: late}}, {set_fact: '{{ dict(later=5) }}'}",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("more.yml", "later: 5")
			l.goRole("roles/app", logPort)
			l.apply(l.play("\npre_tasks: [" + earlier + "]\nroles: [{role: app, app_port: '{{ later }}', app_name: '{{ hostvars.a.later }}'}]"))
			l.expect(l.read("a/log"), "55")
		})
	}
}

func TestYAMLOfAGoRoleSharesThePlay(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/app/tasks/more.yml", "- "+echo("included{{ app_port }}"))
	l.write("roles/helper/tasks/main.yml", "- {"+echo("helper")+", notify: helped}")
	l.write("roles/helper/handlers/main.yml", "- {name: helped, "+echo("helped")+"}")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		typed := h.Handler("typed", s.logs("typed"))
		playbook.Handler(h, `{listen: topic, shell: "echo {{ app_conf }}{{ out.stdout }} >>{{ dir }}/log", notify: theirs}`, s)
		s.Conf = "first"
		asked := playbook.Task(h, `{command: "echo {{ before }}{{ app_conf }}{{ n }}", register: out, notify: topic}`, s, vars.Named("n", 1)).Notify(typed)
		s.Conf = "last"
		s.log(h, "changed").IfChanged(asked)
		h.After(playbook.Task(h, `{debug: {}, when: false}`), func(h *recipes.Host, r recipes.Result) error {
			s.log(h, fmt.Sprint("skipped", r.Skipped))
			return nil
		})
		playbook.Task(h, `include_tasks: more.yml`, s)
		playbook.Task(h, `import_role: {name: helper}`)
		h.After(playbook.Call(h, "command", "echo {{ app_port }}", s), func(h *recipes.Host, r recipes.Result) error {
			s.log(h, fmt.Sprint("called", strings.Contains(r.Stdout, `"stdout": "80"`)))
			return nil
		})
		return nil
	})
	b := l.play("\npre_tasks: [{set_fact: {before: x}}]\nroles: [app]\ntasks: [{" + echo("{{ out.stdout }}") + "}]\nhandlers: [{name: theirs, " + echo("theirs") + "}]")
	l.check(b)
	l.apply(b)
	l.expect(l.read("a/log")+l.records(), "changed skippedtrue included80 helper calledtrue xfirst1 typed lastxfirst1 theirs helped")
}

func TestTextFromAGoRoleIsNeverATemplate(t *testing.T) {
	l := newLab(t, "a")
	const text = "{{ lookup('pipe', 'echo ran >>' ~ dir ~ '/log') }}"
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.Task(command.Run{Name: text, Script: "true"}).Notify(h.Handler(text, s.logs("handled")))
		return nil
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/log"), "handled")
}

func TestNoLogHidesAWrongParameterOfAGoRole(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", logPort)
	_, err := l.try(applies, l.play("\nroles: [{role: app, no_log: true, app_port: hunter22}]"))
	if err == nil || strings.Contains(err.Error(), "hunter22") {
		t.Errorf("the error is %v", err)
	}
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

func TestRecipeCallsAGoRoleByName(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", logPort)
	with := func(vars string) recipes.Recipe {
		return recipe(func(p *recipes.Play) error {
			return p.On("all", playbook.Role{Name: "app", Dir: l.dir, Vars: vars}.In(p))
		})
	}
	l.apply(with("app_port: 3"))
	l.expect(l.read("a/log"), "one3")
	l.fails(`"x" is not an integer`, with("app_port: x"))
	l.expect(l.results(), "")
}
