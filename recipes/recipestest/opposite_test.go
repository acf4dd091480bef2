package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

var stopped = systemd.Unit{Name: "shop", State: systemd.Stopped}

func TestOppositesHaveWorkInEveryRun(t *testing.T) {
	running, removed := systemd.Running("shop"), packages.Set{Absent: []string{"gcc"}}
	for name, pair := range map[string][2]tasks.Task{
		"stop and start":       {stopped, running},
		"start and stop":       {running, stopped},
		"off and on":           {systemd.Off("shop.service"), running},
		"mask and unmask":      {systemd.Unit{Name: "shop", Mask: systemd.Masked}, systemd.Unit{Name: "shop", Mask: systemd.Unmasked, State: systemd.Started}},
		"install and remove":   {install("gcc", "make"), removed},
		"remove and install":   {removed, install("gcc", "make")},
		"an only drop-in":      {dropIn("old", false), dropIn("new", true)},
		"an exact grant":       {grant("INSERT", false), grant("SELECT", true)},
		"after an exact grant": {grant("SELECT", true), grant("INSERT", false)},
	} {
		play := alone(t, inOrder(content("/first"), pair[0], content("/second"), pair[1]))
		world := recipestest.Simulate(t, play)
		world.Apply()
		for i, run := range []string{world.Apply(), world.Apply(), recipestest.SimulateAfter(t, play, play).Apply()} {
			_, rest, hasFirst := strings.Cut(run, pair[0].String()+"\n")
			if !hasFirst || !strings.Contains(rest, pair[1].String()+"\n") {
				t.Errorf("%s, run %d:\n%s", name, i, run)
			}
		}
	}
}

func TestTasksThatAgreeHaveNoWorkLeft(t *testing.T) {
	started, enabled := systemd.Unit{Name: "shop", State: systemd.Started}, systemd.Unit{Name: "shop", Boot: systemd.Enabled}
	for name, pair := range map[string][2]tasks.Task{
		"started and enabled": {started, enabled},
		"stopped and enabled": {stopped, enabled},
		"another unit":        {stopped, systemd.Running("shop.socket")},
		"other packages":      {install("gcc"), packages.Set{Absent: []string{"make"}}},
		"any and one version": {install("gcc=2"), install("gcc", "make")},
		"two drop-ins":        {dropIn("old", false), dropIn("new", false)},
		"a part of a grant":   {grant("SELECT", false), grant("ALL", true)},
	} {
		world := recipestest.Simulate(t, alone(t, inOrder(content("/first"), pair[0], content("/second"), pair[1])))
		world.Apply()
		if left := world.Apply(); left != "" {
			t.Errorf("%s:\n%s", name, left)
		}
	}
}

func TestUnitIsOnlyStartedAgainIfItWasStopped(t *testing.T) {
	release := func(version string) *recipes.Play {
		return alone(t, func(h *recipes.Host) {
			upload := h.Task(content("/" + version))
			h.Task(stopped).IfChanged(upload)
			h.Task(systemd.Running("shop"))
		})
	}
	if left := recipestest.SimulateAfter(t, release("1"), release("1")).Apply(); left != "" {
		t.Errorf("without a change:\n%s", left)
	}
	world := recipestest.SimulateAfter(t, release("1"), release("2"))
	if run := world.Apply(); !strings.Contains(run, "state: active (running) -> inactive") || !strings.Contains(run, "state: inactive -> active") {
		t.Errorf("the upgrade:\n%s", run)
	}
	if left := world.Apply(); left != "" {
		t.Errorf("the next run:\n%s", left)
	}
}
