package packages

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// TestListsConform tries the task with the real apt.
func TestListsConform(t *testing.T) {
	lists := func(string) tasks.Task { return Lists{} }
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "none", Host: on(), Task: lists},
		taskstest.Case{Name: "old", Host: old(fresh), Task: lists},
		taskstest.Case{Name: "new", Host: fresh, Task: lists, InSync: true},
	)
}

// fresh is a host with lists.
func fresh(t testing.TB, kind string) *taskstest.Host {
	h := debian(t, kind)
	if err := h.Run("apt-get -q update").Err(); err != nil {
		t.Fatal(err)
	}
	return h
}

// An unreadable source leaves the lists old. The apply script succeeds, since apt may still know
// enough, but the task fails.
func TestListsOfAnUnreachableSource(t *testing.T) {
	h := debian(t, "dash")
	bring(t, h, Lists{})
	debiantest.Write(t, h, "etc/apt/sources.list.d/gone.list", "deb [trusted=yes] file:/gone ./\n")
	c, r := h.Apply(Lists{})
	if c.Empty() || r.Status != 0 || !strings.Contains(r.Stderr, "continuing with the existing package lists") {
		t.Fatalf("%v %+v", c, r)
	}
	if left, err := h.Plan(Lists{}); err != nil || left.Empty() {
		t.Errorf("they count as new: %v", err)
	}
}
