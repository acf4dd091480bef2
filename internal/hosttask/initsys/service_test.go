package initsys

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestPlans(t *testing.T) {
	unit := func(active, file string) string {
		return "systemd\nId=web.service\nLoadState=loaded\nActiveState=" + active + "\nUnitFileState=" + file + "\n"
	}
	const unloaded = "systemd\nLoadState=not-found\nActiveState=inactive\ninit-script="
	for _, tt := range []struct {
		s         service
		got, want string // the steps, or the error
	}{
		{service{State: Started, Enabled: On}, unit("activating", "static"), ""},
		{service{State: Started, Enabled: On}, unit("failed", "enabled-runtime"), "enabled started"},
		{service{State: Stopped, Enabled: Off}, unit("deactivating", "generated") + "is-enabled=enabled\n", "disabled stopped"},
		{service{Enabled: On}, unit("active", "indirect") + "also=enabled disabled\n", "enabled"},
		{service{Enabled: On}, unit("active", "indirect") + "also=enabled static\n", ""},
		{service{Enabled: Off}, unit("active", "indirect") + "also=enabled disabled\n", "disabled"},
		{service{State: Reloaded}, unit("inactive", "enabled"), "started"},
		{service{State: Reloaded}, unit("active", "enabled"), "reloaded"},
		{service{State: Restarted}, unit("active", "enabled"), "restarted"},
		{service{State: Started, Enabled: On, Masked: Off}, unit("inactive", "masked"), "unmasked enabled started"},
		{service{State: Stopped, Enabled: Off, Masked: On}, unit("active", "enabled"), "disabled masked stopped"},
		{service{State: Started}, unit("inactive", "masked"), "unit web.service is masked, so it cannot be enabled or started"},
		{service{State: Stopped}, "systemd\nLoadState=not-found\n", "Could not find the requested service web: host"},
		{service{Masked: On}, "systemd\nLoadState=not-found\n", "masked"},
		{service{State: Restarted, Enabled: On}, unloaded + "disabled\n", "enabled started"},
		{service{State: Stopped, Enabled: Off}, unloaded + "disabled\n", ""},
		{service{State: Started, Enabled: On}, unloaded + "enabled\n", "Unable to start service web: systemd has not loaded its init script; add daemon_reload"},
		{service{State: Started, Enabled: On}, "unit files\nUnitFileState=disabled\nignores-commands=yes\n", "enabled"},
		{service{State: Started}, "unit files\nUnitFileState=disabled\ncannot-control=no bus\n", "cannot control web: no bus"},
		{service{State: Started}, "unit files\nUnitFileState=\ncannot-control=no bus\n", "Could not find the requested service web: host"},
		{service{State: Started, Enabled: On}, "openrc\ncrashed\nboot\n", "enabled started"},
		{service{State: Started, Enabled: On, Runlevel: "boot"}, "openrc\nstopped\nboot\npattern=started\n", ""},
		{service{State: Started}, "openrc\nunknown\n", "Could not find the requested service web: host"},
		{service{Enabled: On, Runlevels: []string{"2", "3"}}, "sysv\nstatus=started\nrunlevels=25\n", "enabled"},
		{service{Enabled: Off, Runlevels: []string{"3"}}, "sysv\nstatus=started\nrunlevels=25\n", ""},
		{service{Masked: On}, "sysv\nstatus=started\nrunlevels=\n", "cannot mask or unmask web: systemd does not manage it"},
	} {
		tt.s.Name, tt.s.Scope = "web", "system"
		c, err := tt.s.Plan(tt.got)
		var got []string
		for _, step := range c.Steps {
			got = append(got, step.Want)
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%+v after %q: got %q, want %q", tt.s, tt.got, got, tt.want)
		}
		taskstest.Syntax(t, "scripts", sh.Lines(sh.Subshell(tt.s.Probe()), c.Script()))
	}
}

func TestUnitsShareAQuery(t *testing.T) {
	h := taskstest.NewHost(t, "busybox", map[string]string{"systemctl": `gap=
for unit; do
	case $3 in Names,*) names="Names=other.service $unit\n" ;; esac
	case $unit in *.service) printf "${gap}Id=$unit\n${names}ActiveState=active\n"; gap='\n' ;; esac
done`})
	a, b := service{Name: "a", Scope: "system", Enabled: On}, service{Name: "b", Scope: "system"}
	for _, s := range []service{a, b} {
		if answer, ok := h.Answer(s, a, b); !ok || answer != h.Probe(s) {
			t.Errorf("%s: the answer is %q, %t; the probe prints %q", s, answer, ok, h.Probe(s))
		}
	}
}

func TestUnknownStatusIsNotStopped(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	s := service{Name: "web", State: Stopped}
	probe := sh.Script(strings.ReplaceAll(string(s.probeScript()), "/etc/init.d", h.Root))
	for status, fails := range map[string]bool{"3": false, "4": true, "126": true} {
		r := h.Run(sh.Cmd("printf", `#!/bin/sh\nexit %s\n`, status) + ` >"$ROOT/web"; chmod +x "$ROOT/web"` + "\n" + probe)
		if (r.Status != 0) != fails || strings.Contains(r.Stdout, "status=stopped") == fails {
			t.Errorf("status %s: got %+v, want a failure: %t", status, r, fails)
		}
	}
}

func TestRestoresState(t *testing.T) {
	const inactive = "systemd\nLoadState=loaded\nActiveState=inactive\n"
	for _, c := range []struct {
		state, got string
		want       bool
	}{
		{Started, inactive + "Type=forking\nRestart=no\n", true},
		{Started, inactive + "Type=simple\nRestart=always\n", true},
		{Started, inactive + "Type=simple\nRestart=no\nUnitFileState=enabled\n", true},
		{Started, inactive + "Type=oneshot\nRestart=no\nRemainAfterExit=yes\n", true},
		{Started, inactive, true}, // a timer has no type
		{Started, inactive + "Type=oneshot\nRestart=on-failure\n", false},
		{Started, inactive + "Type=simple\nRestart=on-failure\n", false},
		{Started, "sysv\nstatus=stopped\nrunlevels=\n", false},
		{Restarted, inactive + "Type=forking\n", false},
		{Stopped, "sysv\nstatus=started\nrunlevels=\n", true},
		{Stopped, inactive, false},
	} {
		s := service{Name: "web", Scope: "system", State: c.state}
		if s.RestoresState(c.got) != c.want {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}
