package restore_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/undo/restore"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func notesOf(handler, values string) string {
	return handlerid.ID{Keys: []string{handler}}.Note() + "\n" + values + "\n"
}

func TestPendingJoinsOnlyANamesake(t *testing.T) {
	shop, blog := notesOf("shop", `'$a \n%s`), notesOf("blog", ` *\`)
	eachShell(t, nil, func(t *testing.T, h *host) {
		const state = "hrun_state=$ROOT/state\n"
		for _, c := range []struct{ time, found, undone, want string }{
			{"-", blog, shop, blog + shop},
			{"7", blog, shop, blog + shop},
			{"7", shop, notesOf("shop", "other"), shop},
			{"7", blog, "of an earlier version\n", blog},
		} {
			h.in("mkdir -p ../state/owed && printf %s " + sh.Word("boot "+c.time+"\n"+c.found+"origin") + " >../state/owed/to-reload")
			task := restore.Pending{Marker: hostrecord.Marker{File: "to-reload", Notes: c.undone}}
			change, err := task.Plan(h.must(state + task.Probe()))
			if err != nil {
				t.Fatal(err)
			}
			h.must(state + change.Script())
			got := h.in("tail -n +2 ../state/owed/to-reload")
			probed := h.must(state + task.Probe())
			if got != c.want+"origin" || probed != "pending" {
				t.Errorf("%+v: the marker is %s, and has %q", c, probed, got)
			}
		}
	})
}

func TestNamesakesOfOneRunAllBecomePending(t *testing.T) {
	eachShell(t, nil, func(_ *testing.T, h *host) {
		h.do("echo 1 >f", "f")
		for _, notes := range []string{notesOf("shop", "1"), notesOf("shop", "2"), notesOf("blog", "3")} {
			h.line("notify", "c", "to-reload", notes)
		}
		h.expect("f absent 0; to-reload" + notesOf("shop", "2") + notesOf("blog", "3"))
	})
}
