package initsys

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// A handler must make the same calls as the task, whatever the host answers.
func TestActionDoesWhatIsPlanned(t *testing.T) {
	const log = `echo "$*" >>"$ROOT/calls"`
	show := func(load, active, file string) string {
		return `case $1 in show) printf '%s\n' Id=web.service LoadState=` + load + ` ActiveState=` + active + ` UnitFileState=` + file + ` ;;
is-enabled) echo ` + strings.Replace(file, "generated", "disabled", 1) + ` ;; *) ` + log + ` ;; esac`
	}
	offline := func(file, status string) string {
		return `case $1 in show) exit ` + status + ` ;; is-enabled) echo ` + file + ` ;; *) ` + log + ` ;; esac`
	}
	script := func(status string) string { return `case $1 in status) exit ` + status + ` ;; *) ` + log + ` ;; esac` }
	openRC := func(status string) string {
		return `case $* in *status*) exit ` + status + ` ;; 'web '*) ` + log + ` ;; esac`
	}
	hosts := map[string]map[string]string{
		"active": {"systemctl": show("loaded", "active", "enabled")}, "failed": {"systemctl": show("loaded", "failed", "disabled")},
		"stopping": {"systemctl": show("loaded", "deactivating", "generated")}, "missing": {"systemctl": show("not-found", "inactive", "")},
		"static": {"systemctl": show("loaded", "inactive", "static")}, "disabled": {"systemctl": offline("disabled", "0")},
		"chroot": {"systemctl": offline("enabled", "0")}, "no bus": {"systemctl": offline("enabled", "1")},
		"no bus, disabled": {"systemctl": offline("disabled", "1")}, "no file": {"systemctl": offline("", "0")},
		"script runs": {"web": script("0")}, "script stopped": {"web": script("3")},
		"openrc runs": {"rc-service": openRC("0")}, "openrc stopped": {"rc-service": openRC("3")}, "openrc crashed": {"rc-service": openRC("32")},
	}
	names := slices.Sorted(maps.Keys(hosts))
	soak.Random(t).Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	for _, name := range names[:soak.Cases(4, len(names))] {
		commands := hosts[name]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			commands["systemctl"], commands["journalctl"], commands["rc-update"], commands["update-rc.d"] = cmp.Or(commands["systemctl"], "exit 1"), ":", log, log
			h := taskstest.NewHost(t, "dash", commands)
			inScratch := strings.NewReplacer("/etc/init.d", h.Shell.Path[0], "/run/systemd/system", h.Root+"/none")
			run := func(s sh.Script) taskstest.Result { return h.Run(sh.Script(inScratch.Replace(string(s)))) }
			calls := func() string { return h.Run(`cat "$ROOT/calls"; rm "$ROOT/calls"`).Stdout }
			all := ""
			for _, s := range []service{{State: Started}, {State: Stopped}, {State: Restarted, Enabled: On}, {State: Reloaded}, {Enabled: On}} {
				s.Name, s.Scope = "web", "system"
				c, err := s.Plan(run(s.Probe()).Stdout)
				if err == nil {
					err = run(c.Script()).Err()
				}
				want := calls()
				r := run(s.Action())
				if got := calls(); got != want || (r.Status == 0) != (err == nil) {
					t.Errorf("%+v: the action has called %q with %v, and the task %q with %v", s, got, r.Err(), want, err)
				}
				all += want
			}
			if idle := slices.Contains([]string{"missing", "chroot", "no bus", "no file"}, name); idle != (all == "") {
				t.Errorf("the calls are %q", all)
			}
		})
	}
}
