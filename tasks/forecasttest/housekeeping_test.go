package forecasttest

import (
	"os"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// reload is needed only if a file exists.
type reload struct{ Running string }

func (reload) Do() sh.Script     { return ":" }
func (r reload) Paid() sh.Script { return sh.Cmd("test", "!", "-e", r.Running) }
func (r reload) Idle() sh.Script { return "if " + r.Paid() + "; then echo stopped; fi" }

type tidy struct{}

func (tidy) Do() sh.Script      { return ":" }
func (tidy) Paid() sh.Script    { return "" }
func (tidy) Housekeeping() bool { return true }

func TestNeedlessHandlersAndHousekeepingAreNoChange(t *testing.T) {
	for setup, want := range map[string]string{"": "planned ok", "touch running": "planned planned"} {
		d := prepared(t, setup)
		agree(t, role(func(h *recipes.Host) {
			h.DoThen(file.Content{Path: d + "/f"}, h.Handler("reload", reload{d + "/running"}))
		}), want)
	}
	d := directory(t)
	agree(t, role(func(h *recipes.Host) { h.DoThen(file.Content{Path: d + "/f"}, h.Handler("tidy", tidy{})) }), "planned ok")
}

// The steps around the update may undo a change, so a saved plan must allow them.
func TestRollingHousekeepingIsNoChange(t *testing.T) {
	d := directory(t)
	job := prepare(t, role(func(h *recipes.Host) {
		handler := h.Handler("tidy", tidy{})
		handler.Rolling = &recipes.Rolling{
			Name: "copies", Rank: "if " + sh.Cmd("test", "-e", d+"/f") + "; then echo 0; else echo free; fi",
			Before: []tasks.Task{file.Content{Path: d + "/before"}},
		}
		h.DoThen(file.Content{Path: d + "/f"}, handler)
	}))
	found, saved := check(t, job)
	if want := "planned ok ok"; found.String() != want {
		t.Errorf("check says %q, want %q", found, want)
	}
	if _, err := job.ApplyPlan(t.Context(), saved); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(d + "/before"); err != nil {
		t.Error(err)
	}
}
