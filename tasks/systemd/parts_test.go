package systemd

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// umbrella is a manager with an active unit, which has one part. That part's state is in $ROOT/part.
// While $ROOT/bad exists, a start leaves it in the state that this file has.
const umbrella = `for unit; do :; done
start() { if [ -e "$ROOT/bad" ]; then cat "$ROOT/bad"; else echo active; fi >"$ROOT/part"; }
quoted='"a\\x2db.service"' state=$(cat "$ROOT/part")
case $* in
*--value*) ;;
show*'a\x2db.service') printf '%s\n' LoadState=loaded ActiveState=$state ActiveEnterTimestampMonotonic=5 ;;
show*) printf '%s\n' Id=all.service Names=all.service "ConsistsOf=$quoted" LoadState=loaded ActiveState=active SubState=exited UnitFileState=static NeedDaemonReload=no
	[ ! -e "$ROOT/wanted" ] || printf '%s\n' "Wants=other.service $quoted" ;;
*restart*) if [ -e "$ROOT/wanted" ] || [ $state = active ]; then start; fi ;;
esac`

func umbrellaHost(t *testing.T, kind, state string, wanted bool) *taskstest.Host {
	t.Helper()
	h := taskstest.NewHost(t, kind, map[string]string{"systemctl": umbrella, "systemd-analyze": "", "journalctl": ""})
	write(t, h.Root, "part", state)
	write(t, h.Root, "bad", "failed")
	if wanted {
		write(t, h.Root, "wanted", "")
	}
	return h
}

const pendingEnv = `hrun_state="$ROOT/state" owed_boot=another owed_at=1` + "\n"

func TestHandlerFailsWithAPart(t *testing.T) {
	for _, c := range []struct {
		state         string
		wanted, fails bool
	}{{"active", true, true}, {"active", false, true}, {"failed", true, false}, {"failed", false, false}, {"inactive", false, false}} {
		for _, kind := range taskstest.Kinds() {
			h := umbrellaHost(t, kind, c.state, c.wanted)
			for range 2 {
				r := h.Run(pendingEnv + Restart("all").Do())
				blames := strings.Contains(r.Stderr, `a\x2db.service, which is part of all.service, has failed`)
				pending := h.Run(pendingEnv+Restart("all").Paid()).Status == 1
				if (r.Status != 0) != c.fails || blames != c.fails || pending != c.fails {
					t.Errorf("%+v with %s: pending: %v after %+v", c, kind, pending, r)
				}
			}
			r := h.Run(pendingEnv + `rm "$ROOT/bad" && ` + Restart("all").Do())
			staysDown := c.fails && !c.wanted
			if (r.Status != 0) != staysDown {
				t.Errorf("%+v with %s, once corrected: %+v", c, kind, r)
			}
		}
	}
}

func TestHandlerIsPendingUntilAPartIsAccepted(t *testing.T) {
	for state, c := range map[string]struct {
		advice string
		accept sh.Script
	}{
		"failed":   {"systemctl reset-failed", `echo inactive >"$ROOT/part"`},
		"inactive": {`/state/failed-part-1-a\x2db.service`, `rm "$hrun_state"/failed-part-1-*`},
	} {
		for _, kind := range taskstest.Kinds() {
			h := umbrellaHost(t, kind, "active", true)
			write(t, h.Root, "bad", state)
			r := h.Run(pendingEnv + Restart("all").Do())
			if r.Status == 0 || !strings.Contains(r.Stderr, c.advice) {
				t.Errorf("%s with %s: %+v", state, kind, r)
			}
			before := h.Run(pendingEnv + Restart("all").Paid()).Status
			after := h.Run(pendingEnv + sh.Lines(c.accept, Restart("all").Paid())).Status
			if before != 1 || after != 0 {
				t.Errorf("%s with %s: Paid exits with %d, and with %d once that is accepted", state, kind, before, after)
			}
		}
	}
}

func TestStartedWarnsOfAFailedPart(t *testing.T) {
	for _, c := range []struct {
		state         string
		wanted, warns bool
	}{{"failed", true, true}, {"failed", false, false}, {"inactive", true, false}, {"active", true, false}} {
		h := umbrellaHost(t, "dash", c.state, c.wanted)
		u := Unit{Name: "all", State: Started, pacemaker: h.Root + "/none"}
		got := h.Run(u.Probe()).Stdout
		change, err := u.Plan(got)
		if err != nil || !change.Empty() || strings.Contains(change.Warning, `its part a\x2db.service has failed`) != c.warns {
			t.Errorf("%+v: %+v: %v", c, change, err)
		}
		if !c.warns && got != "Id=all.service\nNames=all.service\n"+printed("loaded", "active", "exited", "static") {
			t.Errorf("%+v: the probe prints %q", c, got)
		}
	}
}
