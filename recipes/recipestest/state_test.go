package recipestest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
)

// stateful is a recipe whose role may keep state in it.
type stateful struct {
	role  func(*stateful, *recipes.Host)
	peers []string
	seen  map[string]bool
}

func (r *stateful) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		r.role(r, h)
		return nil
	}))
}

func TestStateInBuildFailsATestAsItFailsARun(t *testing.T) {
	for want, role := range map[string]func(*stateful, *recipes.Host){
		"gets more tasks or values": func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			h.Do(file.Content{Path: "/etc/peers", Body: fmt.Sprint(r.peers)})
		},
		"is missing or incomplete": func(r *stateful, h *recipes.Host) {
			if !r.seen[h.Name] {
				h.Do(file.Content{Path: "/etc/base"})
			}
			r.seen[h.Name] = true
		},
		"a later call of Build fails": func(r *stateful, h *recipes.Host) {
			if r.seen[h.Name] {
				h.AddError(fmt.Errorf("%s is listed twice", h.Name))
			}
			r.seen[h.Name] = true
		},
	} {
		got := fatal(t, func(t testing.TB) {
			recipestest.Build(t, recipestest.Inventory(t, "a\nb\n"), &stateful{role: role, seen: map[string]bool{}})
		})
		if !strings.Contains(got, want) {
			t.Errorf("the test ends with %q, want %q", got, want)
		}
	}
}

func TestATestSeesTheEffectsOfOneBuild(t *testing.T) {
	inv := recipestest.Inventory(t, "a\nb\n")
	collects := &stateful{role: func(r *stateful, h *recipes.Host) { r.peers = append(r.peers, h.Name) }}
	recipestest.Build(t, inv, collects)
	if !slices.Equal(collects.peers, []string{"a", "b"}) {
		t.Errorf("the recipe has collected %q", collects.peers)
	}

	calls := 0
	recipestest.Build(t, inv, &stateful{role: func(*stateful, *recipes.Host) { calls++ }})
	if calls != 2 {
		t.Errorf("%d calls of the role for 2 hosts", calls)
	}
}
