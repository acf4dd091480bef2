package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

// afterReading returns a play in which a function of After adds some tasks.
func afterReading(t testing.TB, add func(output string) []tasks.Task) *recipes.Play {
	t.Helper()
	return alone(t, func(h *recipes.Host) {
		h.After(h.Task(command.Read{Name: "id", Script: "cat /id"}), func(h *recipes.Host, r recipes.Result) error {
			inOrder(add(r.Stdout)...)(h)
			return nil
		})
	})
}

// afterUpload lets a function of After add some tasks if the upload of a version is a change.
func afterUpload(h *recipes.Host, version string, list ...tasks.Task) {
	h.After(h.Task(file.Content{Path: "/shop", Body: version}), func(h *recipes.Host, r recipes.Result) error {
		if r.Changed {
			inOrder(list...)(h)
		}
		return nil
	})
}

func TestEditOfTasksThatAfterAdds(t *testing.T) {
	added := func(list restarting) *recipes.Play {
		return afterReading(t, func(string) []tasks.Task { return list })
	}
	listed := func(list restarting) *recipes.Play { return alone(t, inOrder(list...)) }
	conf, removal, link := content("/conf"), file.Absent{Path: "/conf"}, file.Link{Path: "/conf", Target: "/a"}
	database := func(encoding string) tasks.Task { return postgresql.Database{Name: "shop", Encoding: encoding} }
	for name, e := range map[string]edit{
		"other content":    becomes("a=2", conf, file.Content{Path: "/conf", Body: "a=2\n"}),
		"file removed":     becomes("/conf", conf, removal),
		"script removes":   replaces("", restarting{conf, command.Run{Name: "clean", Script: "./clean"}}, removal),
		"file to link":     becomes(", failed", conf, link),
		"link in steps":    becomes("link /conf", conf, removal, link),
		"user removed":     becomes("user ann", user.User{Name: "ann"}, user.User{Name: "ann", Absent: true}),
		"unit stopped":     becomes("unit shop", systemd.Running("shop"), stopped),
		"another encoding": becomes(", failed", database("UTF8"), database("LATIN1")),
	} {
		for where, plays := range map[string][2]*recipes.Play{
			"both":    {added(e.of("1")), added(e.of("2"))},
			"earlier": {added(e.of("1")), listed(e.of("2"))},
			"later":   {listed(e.of("1")), added(e.of("2"))},
		} {
			world, fails := recipestest.SimulateAfter(t, plays[0], plays[1]), e.want == ", failed"
			for _, run := range []string{world.Check(), world.Apply()} {
				if !strings.Contains(run, e.want) || e.want == "" && run != "" || strings.Contains(run, ", failed") != fails {
					t.Errorf("%s, with After in %s: want %q:\n%s", name, where, e.want, run)
				}
			}
			if left := world.Apply(); left != "" && !fails && name != "link in steps" {
				t.Errorf("%s, with After in %s: the next run:\n%s", name, where, left)
			}
		}
	}
}

func TestAddedTasksTakeThePlaceOfTheirAfter(t *testing.T) {
	running := systemd.Running("shop")
	for name, c := range map[string]struct {
		first, added, last restarting
		upgrade            string
	}{
		"stop":           {nil, restarting{stopped}, restarting{running}, "inactive -> active"},
		"stop and start": {restarting{running}, restarting{stopped, started}, nil, "unit shop"},
		"build tools":    {nil, restarting{install("gcc")}, restarting{packages.Set{Absent: []string{"gcc"}}}, "packages gcc"},
		"flag":           {nil, restarting{content("/flag")}, restarting{file.Absent{Path: "/flag"}}, "file /flag"},
	} {
		release := func(version string) *recipes.Play {
			return alone(t, func(h *recipes.Host) {
				inOrder(c.first...)(h)
				afterUpload(h, version, c.added...)
				inOrder(c.last...)(h)
			})
		}
		if left := recipestest.SimulateAfter(t, release("1"), release("1")).Apply(); left != "" {
			t.Errorf("%s, without a change:\n%s", name, left)
		}
		world := recipestest.SimulateAfter(t, release("1"), release("2"))
		if run := world.Apply(); !strings.Contains(run, c.upgrade) {
			t.Errorf("%s, the upgrade:\n%s", name, run)
		}
		if left := world.Apply(); left != "" {
			t.Errorf("%s, the next run:\n%s", name, left)
		}
	}
}

func TestFunctionOfAfterMayReadWhatHasChangedSince(t *testing.T) {
	version := "1"
	write := func(string) []tasks.Task { return []tasks.Task{file.Content{Path: "/conf", Body: version}} }
	earlier := afterReading(t, write)
	version = "2"
	for _, later := range []*recipes.Play{afterReading(t, write), alone(t, inOrder(write("")...))} {
		if run := recipestest.SimulateAfter(t, earlier, later).Apply(); !strings.Contains(run, "file /conf") {
			t.Errorf("the upgrade shows %q", run)
		}
	}
}

func TestEarlierPlayHasNotSeenLaterDamage(t *testing.T) {
	repair := func(list ...tasks.Task) *recipes.Play {
		return afterReading(t, func(state string) []tasks.Task { return map[string][]tasks.Task{"broken": list}[state] })
	}
	earlier := repair(content("/conf"), content("/old"))
	world := recipestest.SimulateAfter(t, earlier, repair(content("/conf"), file.Absent{Path: "/old"}))
	world.Prints("a", "command id", "broken")
	if run := world.Apply(); !strings.Contains(run, "file /conf") || strings.Contains(run, "/old") {
		t.Errorf("the repair shows %q", run)
	}
}

func TestEarlierAfterThatFailsDoesNotEndTheTest(t *testing.T) {
	earlier := afterReading(t, func(id string) []tasks.Task { return []tasks.Task{content("/" + strings.Fields(id)[0])} })
	if run := recipestest.SimulateAfter(t, earlier, alone(t, inOrder(content("/conf")))).Apply(); !strings.Contains(run, "file /conf") {
		t.Error(run)
	}
}
