package recipestest_test

import (
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// workLeft returns what a role shows once it has been applied to a new host, or has upgraded one.
func workLeft(t *testing.T, role func(h *recipes.Host, upload recipes.Step)) (left string) {
	t.Helper()
	release := func(version string) *recipes.Play {
		return alone(t, func(h *recipes.Host) { role(h, h.Task(file.Content{Path: "/shop", Body: version})) })
	}
	for _, world := range []*recipestest.World{recipestest.Simulate(t, release("1")), recipestest.SimulateAfter(t, release("1"), release("2"))} {
		world.Apply()
		left += world.Apply()
	}
	return left
}

func TestNoWorkIsLeftThatALaterTaskMayHaveDone(t *testing.T) {
	running, script := systemd.Running("shop"), command.Command{Name: "restore", Script: "./restore", Unless: "./check"}
	for name, c := range map[string]struct{ wanted, opposite, remedy tasks.Task }{
		"start":         {running, stopped, started},
		"script":        {running, stopped, script},
		"service":       {running, stopped, service.Service{Name: "shop", State: service.Started}},
		"reboot":        {running, stopped, reboot.Host{When: "true"}},
		"another unit":  {running, stopped, systemd.Running("shop.target")},
		"package":       {running, stopped, packages.Set{Latest: []string{"shop"}}},
		"dependency":    {install("gcc", "make"), packages.Set{Absent: []string{"gcc"}}, install("build-essential")},
		"drop-in":       {dropIn("old", false), dropIn("new", true), script},
		"SQL statement": {grant("INSERT", false), grant("SELECT", true), postgresql.Statement{Name: "a", SQL: "CALL a()", Unless: "SELECT b()"}},
	} {
		for _, isConditional := range []bool{true, false} {
			left := workLeft(t, func(h *recipes.Host, upload recipes.Step) {
				h.Task(c.wanted)
				h.Task(c.opposite).IfChanged(upload)
				remedy := h.Task(c.remedy)
				if isConditional {
					remedy.IfChanged(upload)
				}
			})
			if left != "" {
				t.Errorf("%s, conditional %v:\n%s", name, isConditional, left)
			}
		}
	}
}

func TestHandlerMayStartAUnitAgain(t *testing.T) {
	for name, role := range map[string]func(*recipes.Host, recipes.Step){
		"restart": func(h *recipes.Host, upload recipes.Step) {
			h.Task(stopped).IfChanged(upload)
			upload.Notify(h.Handler("restart", systemd.Restart("shop")))
		},
		"rolling update": func(h *recipes.Host, upload recipes.Step) {
			restart := h.Handler("restart", systemd.Restart("web"))
			restart.Rolling = &recipes.Rolling{Name: "shop", Before: []tasks.Task{stopped}, After: []tasks.Task{started}}
			upload.Notify(restart)
		},
	} {
		left := workLeft(t, func(h *recipes.Host, upload recipes.Step) {
			h.Task(systemd.Running("shop"))
			role(h, upload)
		})
		if left != "" {
			t.Errorf("%s:\n%s", name, left)
		}
	}
}

func TestEarlierPlayMayHaveStartedAUnitAgain(t *testing.T) {
	for name, start := range map[string]func(*recipes.Host){
		"script":  inOrder(command.Run{Name: "start", Script: "./start"}),
		"handler": func(h *recipes.Host) { h.DoThen(content("/conf"), h.Handler("restart", systemd.Restart("shop"))) },
		"After":   func(h *recipes.Host) { afterUpload(h, "1", started) },
	} {
		running := systemd.Running("shop")
		earlier := alone(t, func(h *recipes.Host) { inOrder(running, stopped)(h); start(h) })
		if run := recipestest.SimulateAfter(t, earlier, alone(t, inOrder(running))).Apply(); run != "" {
			t.Errorf("%s:\n%s", name, run)
		}
	}
}

// setting is a task, with what it does to a model of a host.
type setting struct {
	task        tasks.Task
	sets        map[string]bool
	conditional bool // it only follows an upload
}

// converges reports whether a host is as all unconditional settings want it, after a run with an upload.
func converges(list []setting) bool {
	host := map[string]bool{}
	for _, s := range list {
		maps.Copy(host, s.sets)
	}
	for _, s := range list {
		for key, value := range s.sets {
			if !s.conditional && host[key] != value {
				return false
			}
		}
	}
	return true
}

func TestRandomRolesThatConvergeLeaveNoWork(t *testing.T) {
	type state = map[string]bool
	pool := []setting{
		{task: systemd.Running("shop"), sets: state{"active": true, "enabled": true}},
		{task: systemd.Off("shop"), sets: state{"active": false, "enabled": false}},
		{task: started, sets: state{"active": true}},
		{task: stopped, sets: state{"active": false}},
		{task: command.Command{Name: "start", Script: "systemctl start shop", Unless: "systemctl is-active shop"}, sets: state{"active": true}},
		{task: install("gcc"), sets: state{"gcc": true}},
		{task: install("gcc", "make"), sets: state{"gcc": true}},
		{task: packages.Set{Absent: []string{"gcc", "cpp"}}, sets: state{"gcc": false}},
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 400 {
		var list []setting
		for _, i := range random.Perm(len(pool))[:2+random.IntN(4)] {
			list = append(list, setting{pool[i].task, pool[i].sets, random.IntN(2) == 0})
		}
		if !converges(list) {
			continue
		}
		left := workLeft(t, func(h *recipes.Host, upload recipes.Step) {
			for _, s := range list {
				step := h.Task(s.task)
				if s.conditional {
					step.IfChanged(upload)
				}
			}
		})
		if left != "" {
			t.Errorf("%+v:\n%s", list, left)
		}
	}
}
