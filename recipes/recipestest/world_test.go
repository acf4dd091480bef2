package recipestest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func web(t testing.TB, greeting string) *recipes.Play {
	t.Helper()
	return recipestest.Build(t, recipestest.Inventory(t, "web: {hosts: {web01: {}, web02: {}}}"), Web{Greeting: greeting})
}

// alone builds a play of one host, "a", with this role.
func alone(t testing.TB, role func(h *recipes.Host)) *recipes.Play {
	t.Helper()
	return recipestest.Build(t, recipestest.Inventory(t, "all: {hosts: {a: {}}}"), recipe(func(p *recipes.Play) error {
		p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { role(h); return nil }))
		return nil
	}))
}

type recipe func(*recipes.Play) error

func (r recipe) Build(p *recipes.Play) error { return r(p) }

func TestNewHosts(t *testing.T) {
	world := recipestest.Simulate(t, web(t, "hello"))
	recipestest.Golden(t, "new.txt", world.Check())
	recipestest.Golden(t, "applied.txt", world.Apply())
	if left := world.Check() + world.Apply(); left != "" {
		t.Errorf("there is something left to do:\n%s", left)
	}
}

func TestFailureIsFinishedByTheNextApply(t *testing.T) {
	world := recipestest.Simulate(t, web(t, "hello"))
	world.Fail("web01", "unit nginx")
	recipestest.Golden(t, "failed.txt", world.Apply())
	if got := world.Pending("web01"); !slices.Equal(got, []string{"reload nginx"}) || len(world.Pending("web02")) > 0 {
		t.Errorf("pending on web01: %v, on web02: %v", got, world.Pending("web02"))
	}
	recipestest.Golden(t, "finished.txt", world.Apply())
	if left := world.Check(); left != "" {
		t.Errorf("there is something left to do:\n%s", left)
	}
}

func TestChangedRecipe(t *testing.T) {
	world := recipestest.SimulateAfter(t, web(t, "hello"), web(t, "good morning"))
	recipestest.Golden(t, "changed.txt", world.Apply())
}

// A failure leaves a handler pending only if it may have changed something.
func TestDebtsOfFailures(t *testing.T) {
	world := recipestest.SimulateAfter(t, web(t, "hello"), web(t, "hi"))
	page := "file /var/www/html/index.html"
	world.Fail("web01", page)
	world.FailHalfway("web02", page, "absent\n")
	world.Apply()
	if one, two := world.Pending("web01"), world.Pending("web02"); len(one) != 0 || len(two) != 1 {
		t.Errorf("pending on web01: %v, on web02: %v", one, two)
	}
}

func TestWhatIsSeenOnceATaskIsDone(t *testing.T) {
	world := recipestest.Simulate(t, web(t, "hello"))
	_, installed := systemd.Unit{Name: "nginx", State: systemd.Stopped, Boot: systemd.Enabled}.Sample()
	started := 0
	for _, host := range []string{"web01", "web02"} {
		world.Then(host, "packages nginx", func() { world.Prints(host, "unit nginx", installed) })
		world.Then(host, "unit nginx", func() { started++ })
	}
	if text := world.Apply(); strings.Contains(text, "settled") || !strings.Contains(text, "      state: inactive -> active\n") || started != 2 {
		t.Errorf("%d units were started:\n%s", started, text)
	}
	world.Prints("web02", "unit nginx", installed)
	if text := world.Check(); !strings.HasPrefix(text, "stage web servers\n  web02\n    unit nginx\n") {
		t.Error(text)
	}
}

func TestNothingCanBeTheCure(t *testing.T) {
	play := alone(t, func(h *recipes.Host) { h.Do(systemd.Unit{Name: "nginx", State: systemd.Started}) })
	world := recipestest.Simulate(t, play)
	const want = "stage s\n  a\n    unit nginx, failed: unit nginx is not installed\n"
	if got := world.Check() + world.Apply(); got != want+want {
		t.Error(got)
	}
}

// A change fails if the probe still prints the wrong state afterwards.
func TestDrift(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) { h.Do(file.Directory{Path: "/a"}, file.Directory{Path: "/b"}) }))
	world.Then("a", "directory /a", func() { world.Prints("a", "directory /a", "absent\n") })
	if got := world.Apply(); !strings.Contains(got, "directory /a, failed: after applying it, directory still differs\n") || strings.Contains(got, "/b") {
		t.Error(got)
	}
}

func TestRebootPaysForRestarts(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) {
		h.DoThen(file.Content{Path: "/etc/a"}, h.Handler("restart a", systemd.Restart("a")), h.Handler("reread", systemd.DaemonReload{}))
		h.Do(reboot.Host{})
	}))
	got := world.Apply()
	if !strings.Contains(got, "handler restart a\n      no longer needed\n    handler reread\n") || strings.Count(got, "no longer needed") != 1 {
		t.Error(got)
	}
}

func TestSecretsAreNotShown(t *testing.T) {
	secret := sh.NewSecret("first line\nsecond line")
	play := recipestest.Build(t, recipestest.Inventory(t, "all: {hosts: {a: {}}}"), recipe(func(p *recipes.Play) error {
		p.Conceal(secret)
		p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(file.Content{Path: "/etc/a", Body: "it is\nsecond line\n"})
			return nil
		}))
		return nil
	}))
	if got := recipestest.Simulate(t, play).Check(); strings.Contains(got, "second") || !strings.Contains(got, "+(secret)\n") {
		t.Error(got)
	}
}

// Two tasks that look at the same file each see what they have done.
func TestTasksThatShareAFile(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) {
		h.Do(file.Line{Path: "/etc/a", Line: "one", Create: true}, file.Line{Path: "/etc/a", Line: "two", Create: true})
	}))
	if got := world.Apply(); !strings.Contains(got, "         one\n        +two\n") {
		t.Error(got)
	}
	if left := world.Check(); left != "" {
		t.Error(left)
	}
}

func TestRepeatedStateIsListedOnce(t *testing.T) {
	conf := file.Content{Path: "/conf"}
	world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) { h.Do(conf, file.Directory{Path: "/other"}, conf) }))
	for _, got := range []string{world.Check(), world.Apply()} {
		if strings.Count(got, "file /conf") != 1 {
			t.Error(got)
		}
	}
}

func TestTaskWithIfChangedStaysDueAfterAFailure(t *testing.T) {
	for _, failing := range []string{"directory /data", "command migrate"} {
		world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) {
			conf := h.Task(file.Content{Path: "/conf"}).Notify(h.Handler("restart", systemd.Restart("app")))
			h.Do(file.Directory{Path: "/data"})
			h.Task(command.Run{Name: "migrate", Script: "migrate"}).IfChanged(conf)
		}))
		world.Fail("a", failing)
		world.Apply()
		if got := world.Pending("a"); !slices.Equal(got, []string{"restart"}) {
			t.Errorf("after %s, the pending handlers are %q", failing, got)
		}
		for _, got := range []string{world.Check(), world.Apply()} {
			if !strings.Contains(got, "command migrate") || strings.Contains(got, "/conf") {
				t.Errorf("after %s:\n%s", failing, got)
			}
		}
		if left := world.Check(); left != "" {
			t.Errorf("after %s, the next run left:\n%s", failing, left)
		}
	}
}

func TestTasksThatUndoEachOtherAreNeverDone(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) {
		h.Do(file.Content{Path: "/motd", Body: "hello\n"})
		h.Do(file.Content{Path: "/conf", Body: "a=1\n"})
		h.DoThen(file.Line{Path: "/conf", Line: "b=2"}, h.Handler("restart app", systemd.Restart("app")))
	}))
	world.Apply()
	for range 2 {
		recipestest.Golden(t, "undone.txt", world.Apply())
	}
}

func TestStageThatRunsOnceUndoesNothingOnAStandby(t *testing.T) {
	does := func(task tasks.Task) recipes.Role {
		return recipes.RoleFunc(func(h *recipes.Host) error { h.Do(task); return nil })
	}
	world := recipestest.Simulate(t, recipestest.Build(t, recipestest.Inventory(t, "worker\nstandby"), recipe(func(p *recipes.Play) error {
		p.Stage("all", p.Inventory.Hosts(), does(file.Content{Path: "/conf"}))
		p.StageOnce("one", p.Inventory.Hosts(), does(file.Line{Path: "/conf", Line: "b=2"}))
		return nil
	})))
	world.Apply()
	if again := world.Apply(); !strings.Contains(again, "worker") || strings.Contains(again, "standby") {
		t.Errorf("the second run does:\n%s", again)
	}
}
