package recipestest_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/user"
)

// afterReading returns a play in which a function of After adds some tasks.
func afterReading(t testing.TB, add func(output string) ([]tasks.Task, error)) *recipes.Play {
	t.Helper()
	return alone(t, func(h *recipes.Host) {
		h.After(h.Task(command.Read{Name: "id", Script: "cat /id"}), func(h *recipes.Host, r recipes.Result) error {
			list, err := add(r.Stdout)
			inOrder(list...)(h)
			return err
		})
	})
}

func TestEditOfTasksThatAfterAdds(t *testing.T) {
	added := func(list restarting) *recipes.Play {
		return afterReading(t, func(string) ([]tasks.Task, error) { return list, nil })
	}
	listed := func(list restarting) *recipes.Play { return alone(t, inOrder(list...)) }
	conf, ann := content("/conf"), user.User{Name: "ann"}
	line := func(text string) file.Line { return file.Line{Path: "/env", Line: text, Create: true} }
	tree := func(v string) tasks.Task {
		return file.Tree{Path: "/app", Entries: []file.Entry{{Name: "a", Mode: 0o644, Body: v}}}
	}
	same := restarting{conf, ann, line("a"), line("b"), install("bc")}
	for name, e := range map[string]edit{
		"no edit":         replaces("", same, same...),
		"other content":   becomes("-a=1\n", conf, file.Content{Path: "/conf", Body: "a=2\n"}),
		"file removed":    becomes("/conf", conf, file.Absent{Path: "/conf"}),
		"file to link":    becomes(", failed", conf, file.Link{Path: "/conf", Target: "/a"}),
		"content of tree": versioned("/app", tree),
		"user removed":    becomes("user ann", ann, user.User{Name: "ann", Absent: true}),
	} {
		for where, plays := range map[string][2]*recipes.Play{
			"both":    {added(e.of("1")), added(e.of("2"))},
			"earlier": {added(e.of("1")), listed(e.of("2"))},
			"later":   {listed(e.of("1")), added(e.of("2"))},
		} {
			world := recipestest.SimulateAfter(t, plays[0], plays[1])
			for _, run := range []string{world.Check(), world.Apply()} {
				if !strings.Contains(run, e.want) || e.want == "" && run != "" {
					t.Errorf("%s, with After in %s: want %q:\n%s", name, where, e.want, run)
				}
			}
			if left := world.Apply(); left != "" && e.want != ", failed" {
				t.Errorf("%s, with After in %s: the next run:\n%s", name, where, left)
			}
		}
	}
}

func TestEarlierAfterGetsWhatTheTestSupplies(t *testing.T) {
	release := func(version string) *recipes.Play {
		return afterReading(t, func(id string) ([]tasks.Task, error) {
			if id == "" {
				return nil, errors.New("no ID")
			}
			return []tasks.Task{file.Content{Path: "/node", Body: id}, file.Content{Path: "/release", Body: id + version}, directory("/lost")}, nil
		})
	}
	world := recipestest.SimulateAfter(t, release("1"), release("2"))
	world.Prints("a", "command id", "x")
	lost, _ := directory("/lost").Sample()
	world.Prints("a", "directory /lost", lost)
	if run := world.Apply(); strings.Contains(run, "/node") || !strings.Contains(run, "x1 -> x2") || !strings.Contains(run, "/lost") {
		t.Errorf("the upgrade:\n%s", run)
	}
	world.Prints("a", "command id", "y")
	if run := world.Apply(); !strings.Contains(run, "-> y2") || strings.Contains(run, "x1") {
		t.Errorf("with another ID:\n%s", run)
	}
}

func TestEarlierAfterThatFailsDoesNotEndTheTest(t *testing.T) {
	earlier := afterReading(t, func(id string) ([]tasks.Task, error) { return []tasks.Task{content("/" + strings.Fields(id)[0])}, nil })
	if run := recipestest.SimulateAfter(t, earlier, alone(t, inOrder(content("/conf")))).Apply(); !strings.Contains(run, "file /conf") {
		t.Error(run)
	}
}
