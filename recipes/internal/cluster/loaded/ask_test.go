package loaded

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestFailingToolIsNotAStoppedDaemon(t *testing.T) {
	const runs = "echo '1 (corosync-qdevic) S 0' >1/stat"
	functions := strings.NewReplacer("/proc/", "./", "/run/systemd/units/", "./", "sleep 2", ":").Replace(string(Ask))
	for _, kind := range taskstest.Kinds() {
		for name, c := range map[string]struct{ state, tool, want string }{
			"answers":     {runs, "echo fine", "fine"},
			"starts":      {runs, "[ -e asked ] && echo fine; touch asked", "fine"},
			"dead":        {":", "exit 1", ""},
			"zombie":      {"echo '1 (corosync-qdevic) Z 0' >1/stat", "exit 1", ""},
			"reused ID":   {"echo '1 (cron) S 0' >1/stat", "exit 1", ""},
			"killed":      {runs, "rm 1/stat; exit 124", ""},
			"crash loop":  {runs + "; cp -r 1 2", "[ ! -e asked ] || echo 2 >pid; touch asked; exit 1", ""},
			"fails":       {runs, "echo half; exit 1", unreadable + "tool has failed"},
			"silent":      {runs, ":", unreadable + "tool has failed"},
			"hangs":       {runs, "exit 124", unreadable + "tool has timed out"},
			"missing":     {runs, "exit 127", unreadable + "tool is missing or cannot be run"},
			"no PID file": {"rm pid; ln -s id invocation:corosync-qdevice.service", "exit 1", unreadable + "tool has failed"},
		} {
			h := taskstest.NewHost(t, kind, map[string]string{"tool": c.tool, "systemctl": ":"})
			r := h.Run(sh.Script(functions + `cd "$ROOT" && mkdir 1 && echo 1 >pid || exit; ` + c.state + `
loaded_ask corosync-qdevice pid tool; status=$?; printf %s "$loaded_answer"; exit $status`))
			err := Unreadable("corosync-qdevice", r.Stdout)
			if r.Stdout != c.want || (r.Status == 0) != (c.want == "fine") || (err != nil) != strings.HasPrefix(c.want, unreadable) {
				t.Errorf("%s, %s: got %+v, %v, want %q", kind, name, r, err, c.want)
			}
		}
	}
}
