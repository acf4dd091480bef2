package playbook_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/paths"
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

func TestGoRoleRunsWhereverARoleIsNamed(t *testing.T) {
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
			l.options.Filter.Tags = []string{tags}
			l.apply(l.play("\nroles: [{role: app, tags: web}, {role: unselected, app_port: '{{ missing }}', when: missing}]"))
			l.expect(l.read("a/log"), want)
		})
	}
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

func TestGoRoleFlushesThePlaysHandlers(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		s.conf(h).Notify(playbook.Notified(h, "theirs"))
		h.Flush()
		s.log(h, "role")
		return nil
	})
	l.fails(`no handler has the name or the topic "theirs"`, l.play("\nroles: [{role: app, app_name: two}]"))
	l.apply(l.play("\nroles: [app]\nhandlers: [{name: theirs, " + echo("theirs") + "}]"))
	l.expect(l.read("a/log"), "theirs role")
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

func TestPortRunsTheHandlerThatItsOriginalLeftPending(t *testing.T) {
	l := newLab(t, "a")
	l.write("old/app/tasks/main.yml", "["+writeConf+", "+gate+"]")
	l.write("old/app/handlers/main.yml", "[{name: restart, "+echo("old")+"}]")
	b := l.play("\nroles: [app]")
	b.RolesPath = []string{l.dir + "/old"}
	l.fails("gate", b)
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.Handler("restart", s.logs("new"))
		return nil
	})
	l.apply(b)
	l.expect(l.read("a/log")+l.records(), "new")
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

func TestTaskOfAGoRoleRunsOnceThoughHostsDiffer(t *testing.T) {
	for _, longer := range []string{"a", "b"} {
		t.Run(longer, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				if h.Name == longer {
					s.log(h, "unselected").Tags("never")
				}
				playbook.Task(h, `{shell: "echo once | tee -a {{ playbook_dir }}/log", run_once: true, register: out}`)
				playbook.Task(h, echo("{{ out.stdout }}"))
				return nil
			})
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("log")+" "+l.read("a/log")+" "+l.read("b/log"), "once once once")
		})
	}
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
