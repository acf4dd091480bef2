package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

var (
	stopped = systemd.Unit{Name: "shop", State: systemd.Stopped}
	started = systemd.Unit{Name: "shop", State: systemd.Started}
)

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
	enabled := systemd.Unit{Name: "shop", Boot: systemd.Enabled}
	elsewhere := func(login postgresql.Login) tasks.Task {
		g := grant("INSERT", false)
		g.Login = login
		return g
	}
	for name, pair := range map[string][2]tasks.Task{
		"started and enabled":  {started, enabled},
		"stopped and enabled":  {stopped, enabled},
		"another unit":         {stopped, systemd.Running("shop.socket")},
		"other packages":       {install("gcc"), packages.Set{Absent: []string{"make"}}},
		"any and one version":  {install("gcc=2"), install("gcc", "make")},
		"two drop-ins":         {dropIn("old", false), dropIn("new", false)},
		"another default port": {elsewhere(postgresql.Login{Defaults: map[string]string{"PGPORT": "5433"}}), grant("SELECT", true)},
		"another service":      {elsewhere(postgresql.Login{Parameters: map[string]string{"service": "old"}}), grant("SELECT", true)},
		"a part of a grant":    {grant("SELECT", false), grant("ALL", true)},
	} {
		world := recipestest.Simulate(t, alone(t, inOrder(content("/first"), pair[0], content("/second"), pair[1])))
		world.Apply()
		if left := world.Apply(); left != "" {
			t.Errorf("%s:\n%s", name, left)
		}
	}
}

func TestOppositeInTheEarlierPlay(t *testing.T) {
	old, only, elsewhere := dropIn("old", false), dropIn("new", true), grant("INSERT", false)
	elsewhere.Objects = []string{"log"}
	for name, e := range map[string]edit{
		"only drop-in now":         replaces("work", restarting{old, dropIn("new", false)}, only),
		"only drop-in anyway":      becomes("", dropIn("new", false), only),
		"still the only drop-in":   replaces("", restarting{old, only}, only),
		"other drop-in goes first": replaces("", restarting{old, systemd.DropIn{Unit: old.Unit, Name: "old", Absent: true}, dropIn("new", false)}, only),
		"exact grant now":          replaces("work", restarting{grant("INSERT", false), grant("SELECT", false)}, grant("SELECT", true)),
		"exact grant anyway":       replaces("", restarting{elsewhere, grant("SELECT", false)}, grant("SELECT", true)),
	} {
		world := recipestest.SimulateAfter(t, alone(t, inOrder(e.of("1")...)), alone(t, inOrder(e.of("2")...)))
		if run := world.Apply(); (run == "") != (e.want == "") {
			t.Errorf("%s: the upgrade shows %q", name, run)
		}
		if left := world.Apply(); left != "" {
			t.Errorf("%s: the next run:\n%s", name, left)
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
