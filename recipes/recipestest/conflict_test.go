package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/ufw"
	"github.com/hrun-dev/hrun/tasks/user"
)

func TestTasksOfOneNameOnlyStayDueIfTheyConflict(t *testing.T) {
	keys := func(last string, exclusive bool) openssh.AuthorizedKeys {
		key := "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA" + last
		return openssh.AuthorizedKeys{User: "root", Keys: []string{key}, Exclusive: exclusive}
	}
	for name, c := range map[string]struct {
		first, second tasks.Task
		conflict      bool
	}{
		"two keys":         {keys("A", false), keys("B", false), false},
		"an exclusive key": {keys("A", false), keys("B", true), true},
		"two fields":       {user.User{Name: "ann", Shell: "/bin/bash"}, user.User{Name: "ann", Comment: "Ann"}, false},
		"two shells":       {user.User{Name: "ann", Shell: "/bin/bash"}, user.User{Name: "ann", Shell: "/bin/zsh"}, true},
	} {
		play := recipestest.Build(t, recipestest.Inventory(t, "web"), recipe(func(p *recipes.Play) error {
			p.Stage("first", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { h.Do(c.first); return nil }))
			p.Stage("second", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { h.Do(c.second); return nil }))
			return nil
		}))
		world := recipestest.Simulate(t, play)
		world.Apply()
		for _, left := range []string{world.Check(), recipestest.SimulateAfter(t, play, play).Check()} {
			if (left != "") != c.conflict {
				t.Errorf("%s: a second run would change:\n%s", name, left)
			}
		}
	}
}

// backend panics on the output of another one.
type backend string

func (backend) String() string                   { return "backend" }
func (b backend) Probe() sh.Script               { return sh.Cmd("is", string(b)) }
func (b backend) Sample() (before, after string) { return string(b) + "=no", string(b) + "=yes" }

func (b backend) Plan(got string) (c tasks.Change, _ error) {
	c.Differ(string(b), strings.Split(got, string(b)+"=")[1], "yes", "true")
	return c, nil
}

func TestEachUpdateDrainsAndUndrains(t *testing.T) {
	for name, pair := range map[string][2]tasks.Task{
		"a file that drains":                    {file.Content{Path: "/run/drained"}, file.Absent{Path: "/run/drained"}},
		"a file that serves":                    {file.Absent{Path: "/run/serving"}, file.Content{Path: "/run/serving"}},
		"a unit":                                {systemd.Unit{Name: "agent", State: systemd.Stopped}, systemd.Unit{Name: "agent", State: systemd.Started}},
		"a task that only reads its own output": {backend("drain"), backend("ready")},
		"a firewall rule":                       {ufw.Rule{Port: "80", Action: ufw.Deny}, ufw.Rule{Port: "80", Action: ufw.Deny, Absent: true}},
	} {
		release := func(version string) *recipes.Play {
			return alone(t, func(h *recipes.Host) {
				h.RollingUpdate(&recipes.Rolling{Name: "web", Before: pair[:1], After: pair[1:]})
				h.Do(file.Content{Path: "/release", Body: version})
			})
		}
		world := recipestest.SimulateAfter(t, release("1"), release("2"))
		before, after, _ := strings.Cut(world.Apply(), "file /release")
		if !strings.Contains(before, pair[0].String()) || !strings.Contains(after, pair[1].String()) || strings.Contains(before+after, ", failed") {
			t.Errorf("%s: before the release:\n%s\nafter it:\n%s", name, before, after)
		}
		if left := world.Check(); left != "" {
			t.Errorf("%s: a second run would change:\n%s", name, left)
		}
	}
}

func TestOnlyAFailedScriptWithoutAProbeNotifies(t *testing.T) {
	for _, c := range []struct {
		script   tasks.Task
		notifies bool
	}{
		{command.Run{Name: "migrate", Script: "false"}, true},
		{command.Command{Name: "migrate", Script: "false", Creates: "/migrated"}, false},
	} {
		world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) {
			h.Task(c.script).IgnoreFailure().Notify(h.Handler("restart", command.Action{Script: "true"}))
		}))
		world.Fail("a", "command migrate")
		if story := world.Apply(); strings.Contains(story, "handler restart") != c.notifies {
			t.Errorf("%T:\n%s", c.script, story)
		}
	}
}
