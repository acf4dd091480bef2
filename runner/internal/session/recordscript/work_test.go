package recordscript_test

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

func TestIntents(t *testing.T) {
	const (
		running = "systemd\nLoadState=loaded\nActiveState=active\nUnitFileState=enabled\n"
		failed  = "systemd\nLoadState=loaded\nActiveState=failed\nUnitFileState=disabled\n"
	)
	web := hostrecord.Unit{Manager: "systemd", Name: "web.service"}
	service := func(state string, enabled initsys.Toggle) tasks.Task {
		return initsys.Service{Name: "web", Scope: "system", State: state, Enabled: enabled}
	}
	changes := func(before, after hostrecord.UnitState) hostrecord.Intent {
		return hostrecord.Intent{Units: []hostrecord.UnitChange{{Unit: web, Before: before, After: after}}}
	}
	repeats := func(verb hostrecord.Verb) hostrecord.Intent {
		return hostrecord.Intent{Repeats: []hostrecord.Repeat{{Unit: web, Verb: verb}}}
	}
	type state = hostrecord.UnitState
	for _, c := range []struct {
		task tasks.Task
		got  string // empty for the task's sample
		want hostrecord.Intent
	}{
		{service("started", "yes"), failed, changes(state{Boot: "disabled", Active: "inactive"}, state{Boot: "enabled", Active: "active"})},
		{service("stopped", ""), running, changes(state{Active: "active"}, state{Active: "inactive"})},
		{service("restarted", ""), failed, changes(state{Active: "inactive"}, state{Active: "active"})},
		{service("restarted", ""), running, repeats(hostrecord.Restart)},
		{service("reloaded", "yes"), running, repeats(hostrecord.Reload)},
		{initsys.Service{Name: "web", Scope: "user", State: "stopped"}, running, hostrecord.Intent{Irreversible: "unit"}},
		{program.Marker{Name: "x", Action: systemd.Reload("web")}, program.Pending, repeats(hostrecord.Reload)},
		{program.Marker{Name: "x", Action: systemd.Restart("web")}, program.Satisfied, repeats(hostrecord.Restart)},
		{program.ConditionMarker("x"), program.Pending, hostrecord.Intent{}},
		{user.User{Name: "ann"}, "", hostrecord.Intent{Irreversible: "account"}},
		{packages.Set{Names: []string{"jq"}}, "", hostrecord.Intent{Irreversible: "package"}},
		{file.Content{Path: "/sys/x", Body: "1", Mode: 0o644}, "", hostrecord.Intent{Irreversible: "files that are not known in advance"}},
	} {
		p := recordscript.Plan{Step: &program.Step{}, Task: c.task, Got: c.got, Counts: true}
		if m, is := c.task.(program.Marker); is {
			p.Step.Marker = &m
		}
		if p.Got == "" {
			p.Got, _ = c.task.(tasks.Sampler).Sample()
		}
		var err error
		p.Change, err = c.task.Plan(p.Got)
		must(t, err)
		p.Effects, _ = effect.Of(c.task, p.Got)
		if got := recordscript.Describe(p).Intent; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n got %+v\nwant %+v", c.task, got, c.want)
		}
	}
}

func TestRestartOfAStoppedUnitIsAStart(t *testing.T) {
	t.Parallel()
	for shown, starts := range map[string]bool{"loaded inactive": true, "loaded active": false, "not-found inactive": false} {
		l := newLab(t)
		load, active, _ := strings.Cut(shown, " ")
		fullDisk(l, "9000000")
		script := fmt.Sprintf("#!/bin/sh\ncase $* in *--value*) ;; show*) printf 'LoadState=%s\\nActiveState=%s\\nInactiveExitTimestampMonotonic=0\\n' ;; is-active* | -q*) exit 3 ;; esac\n", load, active)
		must(t, os.WriteFile(l.state+".tools/systemctl", []byte(script), 0o755))
		l.apply(work(func(h *recipes.Host) {
			h.DoThen(file.Content{Path: l.path("f"), Mode: 0o644}, h.Handler("restart", systemd.Restart("web")))
		}))
		c := l.lastLog().Changes[1]
		if !c.Handler || len(c.Repeats) != 1 || (len(c.Units) == 1) != starts {
			t.Errorf("%s: %+v", shown, c)
		}
	}
}

func TestWhatCannotBeReversedIsNamed(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.shell = nil
	l.sh(`echo 'while [ "$1" != -- ]; do shift; done; shift; exec "$@"' >../sudo`)
	l.variables += " ansible_become_exe='sh " + l.dir + "/../sudo'"
	result, err := l.run(false, l.playbook(`  tasks:
  - {name: runs, command: "true", notify: reacts}
  - {name: reads, command: "true", changed_when: false}
  - {name: as another, copy: {dest: "{{ dir }}/theirs", content: new}, become: true, become_user: nobody}
  - {name: fails, command: "false", ignore_errors: true}
  handlers:
  - {name: reacts, command: "true"}
`))
	must(t, err)
	var got []string
	for _, c := range l.lastLog().Changes {
		got = append(got, fmt.Sprintf("%s: %s, outcome %d, handler %t", c.Task, c.Irreversible, c.Outcome, c.Handler))
	}
	want := []string{
		"runs: command, outcome 1, handler false",
		"as another: change as nobody, outcome 0, handler false",
		"fails: command, outcome 2, handler false",
		"reacts: command, outcome 1, handler true",
	}
	if !slices.Equal(got, want) || len(result.Warnings) > 0 {
		t.Errorf("%s\nwarnings: %q", strings.Join(got, "\n"), result.Warnings)
	}
	if latest, found := l.record().Path(l.path("theirs")); !found || latest.Left.Known() || latest.Created {
		t.Errorf("%+v", latest)
	}
}
