package playbook_test

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestGoRolesInSyncShareOneRoundTrip(t *testing.T) {
	l := newLab(t, "a", "b")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		restart := h.Handler("restart "+s.Name, s.logs("restart"))
		for i := range 10 {
			written := h.Task(file.Content{Path: fmt.Sprint(s.Dir, "/", s.Name, i), Body: "x"}).Notify(restart)
			s.log(h, fmt.Sprint("after", i)).IfChanged(written)
		}
		playbook.Task(h, `copy: {content: x, dest: "{{ dir }}/{{ app_name }}"}`, s)
		return nil
	})
	b := l.play("\nroles: [app, {role: app, app_name: two}]")
	l.apply(b)
	for name, host := range l.apply(b).Hosts {
		if host.Changed != 0 || host.OK != 22 || host.Trips != 2 { // the lock, and the probes
			t.Errorf("%s: %+v", name, host.Counts)
		}
	}
}

func TestPlanPinsAGoRole(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.After(s.log(h, "first"), func(h *recipes.Host, _ recipes.Result) error {
			s.conf(h).Notify(h.Handlers[len(h.Handlers)-1])
			return logPort(h, s)
		})
		h.Handler("restart", s.logs("restart"))
		return nil
	})
	set := func(port string) {
		l.write("group_vars/all.yml", "app_port: "+port)
		l.load()
	}
	set("1")
	b := l.play("\nroles: [app]")
	made := l.pinned(b)
	set("2")
	l.refuses("variable app_port has changed", made, b)
	set("1")
	l.write("roles/app/role.go", "package edited\n")
	l.refuses("file roles/app/role.go has changed", made, b)
	l.write("roles/app/role.go", "package role\n")
	l.write("roles/app/role_test.go", "package role\n")
	l.must(l.applyPlan(made, b))
	l.expect(l.read("a/log"), "first one1 restart")
}

func TestCheckOfAGoRoleWaitsForWhatItReads(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", logPort)
	b := l.play("\ntasks: [{name: ask, command: echo 9, register: out}, {import_role: {name: app}, vars: {app_port: '{{ out.stdout }}'}}]")
	l.check(b)
	if got := l.results(); !strings.HasPrefix(got, "ask=planned app : Go role=waiting") {
		t.Errorf("the check has reported %s", got)
	}
	l.planAndApply(b)
	l.expect(l.read("a/log"), "one9")
}

func TestGoRoleBecomesAsThePlaySays(t *testing.T) {
	l := newSerialLab(t, "a")
	l.asksForPasswords()
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error { s.conf(h); return nil })
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/log"), "")
	l.apply(l.play("\nroles: [{role: app, become: true, become_user: nobody, ansible_become_password: right, app_port: 1}]"))
	if log := l.read("a/log"); !strings.HasPrefix(log, "right") || l.read("a/one") != "1" {
		t.Errorf("sudo has got %q, and the file has %q", log, l.read("a/one"))
	}
}

func TestSecretsOfAGoRoleAreMasked(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		var own struct {
			vars.Flat
			Token sh.Secret
		}
		err := vars.Bind(h, &own)
		h.Debug("it is %s", own.Token.Reveal())
		h.After(h.Task(command.Run{Name: "make", Script: "echo made-on-the-$((1+1))-host"}), func(h *recipes.Host, r recipes.Result) error {
			h.Conceal(sh.NewSecret(strings.TrimSpace(r.Stdout)))
			return nil
		})
		return err
	})
	l.apply(l.play("\nroles: [{role: app, token: given-in-the-play}]"))
	if all := fmt.Sprintf("%+v", l.events); !strings.Contains(all, "it is") || strings.Contains(all, "given-in-the-play") || strings.Contains(all, "made-on-the-2-host") {
		t.Errorf("the events are %s", all)
	}
}

func TestGoRoleOnWorkers(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site("- hosts: all\n  roles: [app]")})
	for _, checkout := range []string{"client", "a", "b"} {
		f.goRole(checkout+"/roles/app", func(h *recipes.Host, s *appState) error {
			if h.Name == "a1" {
				s.log(h, "extra")
			}
			playbook.Task(h, `{shell: "echo once >>{{ root }}/log", run_once: true}`)
			conf := s.conf(h).Notify(h.Handler("restart", s.logs("restart")))
			s.log(h, "migrate").IfChanged(conf)
			return nil
		})
	}
	f.agree(&durabletest.Engine{}, "app : command migrate=changed, app : restart=changed")
	f.expect(f.read("hosts.d/log"), "once")
	if got, err := f.takeOver("one"); err != nil || f.read("hosts.d/b1/log") != "migrate restart" {
		t.Errorf("the log is %q\n%s\n%v", f.read("hosts.d/b1/log"), got, err)
	}

	f.roles = slices.Delete(f.roles, 2, 3)
	if _, err := f.transcript(&durabletest.Engine{}); err == nil || !strings.Contains(err.Error(), "the role app is written in Go") || f.read("hosts.d/a1/log") != "" {
		t.Errorf("the error is %v, and the log %q", err, f.read("hosts.d/a1/log"))
	}
}

func TestCheckOfAGoRoleWithAnUnknownCondition(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		conf := s.conf(h).Notify(h.Handler("restart", s.logs("restart")))
		s.log(h, "migrate").IfChanged(conf)
		return nil
	})
	b := l.play("\ntasks: [{name: ask, command: echo 9, register: out}, {import_role: {name: app}, when: out.stdout == '9'}, {name: later, debug: {}}]")
	l.check(b)
	l.expect(strings.ReplaceAll(l.results(), l.dir, ""),
		"ask=planned app : Go role=waiting app : file /a/one=waiting app : command migrate=waiting later=ok app : restart=waiting")
	l.planAndApply(b)
	l.expect(l.read("a/log"), "migrate restart")
}

func TestCheckPlansTheRebootOfAGoHandler(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		s.conf(h).Notify(h.Handler("reboot", rebooting{s.logs("rebooted")}))
		return nil
	})
	l.check(l.play("\nroles: [app]"))
	l.expect(strings.ReplaceAll(l.results(), l.dir, ""), "app : file /a/one=planned app : reboot=planned")
}

type rebooting struct{ scripted }

func (rebooting) Reboots() time.Duration { return time.Second }

func TestTaskOfARecipeImportsAGoRole(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		conf := s.conf(h).Notify(h.Handler("restart", s.logs("restart")), playbook.Notified(h, "theirs"))
		playbook.Task(h, echo("{{ app_port }}"), s).IfChanged(conf)
		s.gate(h)
		return nil
	})
	l.write("roles/stranger/role.go", "package role\n")
	site := func(role string) recipes.Recipe {
		return recipe(func(p *recipes.Play) error {
			return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
				playbook.Task(h, "{import_role: {name: "+l.dir+"/roles/"+role+"}, vars: {app_port: 7}}")
				playbook.Handler(h, "{name: theirs, "+echo("theirs")+"}")
				return nil
			}))
		})
	}
	l.fails("stranger is written in Go", site("stranger"))
	l.expect(l.results(), "")
	l.check(site("app"))
	l.fails("gate", site("app"))
	l.write("a/fixed", "")
	l.apply(site("app"))
	l.apply(site("app"))
	l.expect(l.read("a/log")+l.records(), "7 theirs restart")
}

func TestGoRoleInAnotherOrderEachTime(t *testing.T) {
	l := newLab(t, "a")
	names, check := []string{"ann", "bob"}, "false"
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		slices.Reverse(names)
		release := h.Task(file.Content{Path: l.dir + "/a/release"})
		for _, name := range names {
			script := fmt.Sprintf("%s %[2]sdb && echo %[2]s >>%s/a/%[2]s", check, name, l.dir)
			if check == "true" { // the fix changes the names of the markers
				script = ": " + name + "user; " + script
			}
			h.Task(command.Run{Name: "migrate", Script: sh.Script(script)}).IfChanged(release)
		}
		return nil
	})
	b := l.play("\nroles: [app]")
	l.fails("migrate", b)
	check = "true"
	l.must(l.applyPlan(l.pinned(b), b))
	l.apply(b)
	l.expect(l.read("a/ann")+l.read("a/bob"), "annbob")
}

func TestRunOnceInALoopWithAnotherOrderOnEachHost(t *testing.T) {
	l := newLab(t, "a", "b")
	for _, c := range []struct {
		once, use string
		mixes     bool
	}{
		{`command: "echo {{ word }}", register: got`, "{{ got.stdout | default('none') }}", true},
		{`set_fact: {got: "{{ word }}"}`, "{{ got }}", true},
		{`command: "echo {{ word }}", register: got`, "{{ word }}", false},
	} {
		l.write("b/log", "")
		names := map[string][]string{"a": {"ann", "bob"}, "b": {"bob", "ann"}}
		role := func(h *recipes.Host) error {
			for _, name := range names[h.Name] {
				playbook.Task(h, "{run_once: true, "+c.once+"}", &word{Word: name})
				say(h, "{{ word }}="+c.use, &word{Word: name})
			}
			return nil
		}
		l.goRole("roles/app", func(h *recipes.Host, _ *appState) error { return role(h) })
		for _, r := range []recipes.Recipe{onAll(role), l.play("\nroles: [app]")} {
			names["a"] = []string{"ann", "bob"}
			if c.mixes {
				l.fails("the same items in the same order", r)
				names["a"] = names["b"]
			}
			l.apply(r)
		}
		l.expect(l.read("b/log"), "bob=bob ann=ann bob=bob ann=ann")
	}
}

func TestRoleDoesNotGetAnotherValueThanAnEarlierStage(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/app/tasks/main.yml", "- debug: {var: release}")
	l.fails("would use the new ones", recipe(func(p *recipes.Play) error {
		release := rand.Text()
		var step recipes.Step
		p.AddError(p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			step = h.Task(file.Content{Path: l.dir + "/a/release", Body: release})
			return nil
		})))
		if _, known := p.Result(step); !known {
			return nil
		}
		return p.On("all", playbook.Role{Name: "app", Dir: l.dir, Vars: "release: " + release}.In(p))
	}))
}
