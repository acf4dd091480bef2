package recipestest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// provision configures the machine whose name a command prints.
type provision struct{ greeting string }

func (r provision) Build(p *recipes.Play) error {
	var create recipes.Step
	p.Stage("create", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		create = h.Task(command.Run{Name: "create", Script: "create-machine"}).IgnoreFailure()
		return nil
	}))
	created, known := p.Result(create)
	if !known || created.Err != nil {
		return nil
	}
	p.Stage("configure", []inventory.Host{{Name: strings.TrimSpace(created.Stdout)}}, recipes.RoleFunc(func(h *recipes.Host) error {
		if _, known := h.Fact("kind", "cat /kind"); known {
			h.Task(file.Content{Path: "/etc/motd", Body: r.greeting}).Notify(h.Handler("restart", systemd.Restart("app")))
		}
		return nil
	}))
	return nil
}

func provisioning(t *testing.T, greeting string) *recipes.Play {
	return recipestest.BuildKnowing(t, recipes.Facts{"vm7": {"kind": "small"}}, recipestest.Inventory(t, "cloud\n"), provision{greeting})
}

func TestPlayIsRebuiltWithItsResults(t *testing.T) {
	world := recipestest.Simulate(t, provisioning(t, "hello"))
	world.Outputs("cloud", "command create", "vm7\n")
	if got := world.Check(); !strings.Contains(got, "stages after command create, waiting") || strings.Contains(got, "vm7") {
		t.Errorf("check:\n%s", got)
	}

	world.Fail("cloud", "command create")
	if got := world.Apply(); strings.Contains(got, "stage configure") {
		t.Errorf("after a failure:\n%s", got)
	}

	world.Fail("vm7", "handler restart")
	if got := world.Apply(); !strings.Contains(got, "stage configure\n  vm7\n    file /etc/motd") {
		t.Errorf("apply:\n%s", got)
	}
	world.Check() // which does not get as far
	if got := fmt.Sprint(world.Pending("vm7")); got != "[restart]" {
		t.Errorf("pending: %s", got)
	}
	if got := world.Apply(); strings.Contains(got, "/etc/motd") || !strings.Contains(got, "handler restart") || len(world.Pending("vm7")) > 0 {
		t.Errorf("the next run:\n%s", got)
	}
}

// report writes what a command reads.
type report struct{ heading string }

func (r report) Build(p *recipes.Play) error {
	var read recipes.Step
	p.Stage("read", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		read = h.Task(command.Read{Name: "version", Script: "cat /version"})
		return nil
	}))
	if version, known := p.Result(read); known {
		p.Stage("write", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(file.Content{Path: "/heading", Body: r.heading}, file.Content{Path: "/copy", Body: version.Stdout})
			return nil
		}))
	}
	return nil
}

// The stages that depend on a result appear once the world has that result.
func ExampleBuild() {
	t := new(testing.T) // of the test that this is

	inv, err := inventory.New(inventory.Host{Name: "web1"})
	if err != nil {
		t.Fatal(err)
	}
	world := recipestest.Simulate(t, recipestest.Build(t, inv, report{"Version"}))
	world.Prints("web1", "command version", "1.2")
	fmt.Println(strings.Contains(world.Apply(), "content: absent -> 1.2"))
	// Output: true
}

func TestEarlierPlayIsRebuiltToo(t *testing.T) {
	inv := recipestest.Inventory(t, "a\n")
	world := recipestest.SimulateAfter(t, recipestest.Build(t, inv, report{"old"}), recipestest.Build(t, inv, report{"new"}))
	if got := world.Apply(); !strings.Contains(got, "old -> new") || strings.Contains(got, "/copy") {
		t.Errorf("apply:\n%s", got)
	}
	if got := world.Check(); got != "" {
		t.Errorf("left:\n%s", got)
	}
}
