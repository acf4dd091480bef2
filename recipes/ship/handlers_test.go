package ship

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

type recipe func(*recipes.Play) error

func (r recipe) Build(p *recipes.Play) error { return r(p) }

func named(name string) Service { return app(func(s *Service) { s.Name = name }) }

// configured changes a file that notifies a restart of the unit.
func configured(unit string) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		h.DoThen(file.Content{Path: "/etc/" + unit, Body: "new"}, h.Handler("restart "+unit, systemd.Restart(unit+".service")))
		return nil
	})
}

func simulated(t *testing.T, roles ...recipes.Role) *recipestest.World {
	t.Helper()
	play := recipestest.Build(t, recipestest.Inventory(t, "[web]\na\n"), recipe(func(p *recipes.Play) error { return p.On("web", roles...) }))
	return recipestest.Simulate(t, play)
}

func TestEachServiceRestartsOnceItHasItsUnit(t *testing.T) {
	want := []string{"handler restart db", "unit file front.service", "handler restart front", "unit file back.service", "handler restart back"}
	for _, declared := range [][]string{{"db", "front", "back"}, {"back", "front", "db"}} {
		var roles []recipes.Role
		for _, unit := range declared {
			roles = append(roles, configured(unit))
		}
		run := simulated(t, append(roles, named("front"), named("back"))...).Apply()
		var got []string
		for line := range strings.Lines(run) {
			i := slices.IndexFunc(want, func(title string) bool { return strings.Contains(line, title) })
			if i >= 0 {
				got = append(got, want[i])
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("with the handlers of %q, the order is %q:\n%s", declared, got, run)
		}
	}
}

func TestAnotherHandlerFailsBeforeTheSwitch(t *testing.T) {
	world := simulated(t, configured("db"), named("app"))
	world.Fail("a", "handler restart db (flushed early)")
	if run := world.Apply(); !strings.Contains(run, "handler restart db") || strings.Contains(run, "unit file app.service") {
		t.Errorf("the service was touched:\n%s", run)
	}
}
