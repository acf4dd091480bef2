package initsys

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// A handler must make the same calls as the task, whatever the host answers.
func TestActionDoesWhatIsPlanned(t *testing.T) {
	const log = `echo "$*" >>"$ROOT/calls"`
	show := func(load, active string) string {
		return `case $1 in show) printf '%s\n' Id=web.service LoadState=` + load + ` ActiveState=` + active + ` ;; *) ` + log + ` ;; esac`
	}
	offline := func(file, status string) string {
		return `case $1 in show) exit ` + status + ` ;; is-enabled) echo ` + file + ` ;; *) ` + log + ` ;; esac`
	}
	script := func(status string) string { return `case $1 in status) exit ` + status + ` ;; *) ` + log + ` ;; esac` }
	openRC := func(status string) string {
		return `case $* in *status*) exit ` + status + ` ;; 'web '*) ` + log + ` ;; esac`
	}
	hosts := map[string]map[string]string{
		"active": {"systemctl": show("loaded", "active")}, "failed": {"systemctl": show("loaded", "failed")},
		"stopping": {"systemctl": show("loaded", "deactivating")}, "missing": {"systemctl": show("not-found", "inactive")},
		"chroot": {"systemctl": offline("enabled", "0")}, "no bus": {"systemctl": offline("enabled", "1")}, "no file": {"systemctl": offline("", "0")},
		"script runs": {"web": script("0")}, "script stopped": {"web": script("3")},
		"openrc runs": {"rc-service": openRC("0")}, "openrc stopped": {"rc-service": openRC("3")}, "openrc crashed": {"rc-service": openRC("32")},
	}
	for name, commands := range hosts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			commands["systemctl"], commands["journalctl"], commands["rc-update"] = cmp.Or(commands["systemctl"], "exit 1"), ":", ":"
			h := taskstest.NewHost(t, "dash", commands)
			inScratch := strings.NewReplacer("/etc/init.d", h.Shell.Path[0], "/run/systemd/system", h.Root+"/none")
			run := func(s sh.Script) taskstest.Result { return h.Run(sh.Script(inScratch.Replace(string(s)))) }
			calls := func() string { return h.Run(`cat "$ROOT/calls"; rm "$ROOT/calls"`).Stdout }
			all := ""
			for _, state := range []string{Started, Stopped, Restarted, Reloaded} {
				s := service{Name: "web", State: state, Scope: "system"}
				c, err := s.Plan(run(s.Probe()).Stdout)
				if err == nil {
					err = run(c.Script()).Err()
				}
				want := calls()
				r := run(s.Action())
				if got := calls(); got != want || (r.Status == 0) != (err == nil) {
					t.Errorf("%s: the action has called %q with %v, and the task %q with %v", state, got, r.Err(), want, err)
				}
				all += want
			}
			if idle := slices.Contains([]string{"missing", "chroot", "no bus", "no file"}, name); idle != (all == "") {
				t.Errorf("the calls are %q", all)
			}
		})
	}
}
