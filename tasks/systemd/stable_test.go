package systemd

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestServiceThatEndsAtOnce(t *testing.T) {
	const running = "Type=simple ActiveState=active InvocationID=1"
	const waiting = "Type=simple ActiveState=activating InvocationID=1"
	for _, c := range []struct {
		first, later string
		stable       bool
		want         string
	}{
		{running, running, true, "runs"},
		{"Type=notify ActiveState=active", "ActiveState=failed", true, "runs"}, // not watched
		{running, "Type=simple ActiveState=failed InvocationID=1", false, "fails"},
		{running, "Type=simple ActiveState=active InvocationID=2", false, "says so"},
		{running, "Type=simple ActiveState=active InvocationID=2", true, "fails"},
		{running, waiting, false, "says so"},
		{waiting, waiting, true, "fails"},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{
			"sleep":      `: >"$ROOT/later"`,
			"journalctl": "echo the journal",
			"systemctl": `printf '%s\n' LoadState=loaded SubState= UnitFileState= NeedDaemonReload=no
if [ -e "$ROOT/later" ]; then printf '%s\n' ` + c.later + `; else printf '%s\n' ` + c.first + `; fi`,
		})
		h.Shell.Env = append(h.Shell.Env, "hrun_state="+h.Root+"/state")
		u := Unit{Name: "x", State: Started, Stable: c.stable, pacemaker: h.Root + "/none"}
		start, err := u.Plan(printed("loaded", "inactive", "dead", ""))
		if err != nil {
			t.Fatal(err)
		}
		r := h.Run(sh.Lines(start.Script(), sh.Subshell(u.Probe())))
		got := r.Stderr
		switch left, err := u.Plan(r.Stdout); {
		case r.Status != 0 && strings.Contains(r.Stderr, "the journal"):
			got = "fails"
		case err != nil || !left.Empty():
		case strings.Contains(left.Found, "with Stable"):
			got = "says so"
		case left.Found == "":
			got = "runs"
		}
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
		if c.later == waiting && !c.stable {
			again := h.Run(sh.Lines(start.Script(), sh.Subshell(u.Probe())+" >/dev/null", sh.Subshell(u.Probe())))
			if next, err := u.Plan(again.Stdout); err != nil || next.Empty() {
				t.Errorf("%+v: a later stage does not start it: %v", c, err)
			}
		}
		if next, err := h.Plan(u); c.later == waiting && (err != nil || next.Empty()) {
			t.Errorf("%+v: the next run does not start it: %v", c, err)
		}
	}
}
