package ship

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/program/latework"
	"github.com/hrun-dev/hrun/recipes"
)

func TestDeferredTasksOfAServiceDoNotStopAPrune(t *testing.T) {
	p := built(t, func(p *recipes.Play) error {
		return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(app(asItIs).concealReleases(h.Host), concealFiles(h.Host, "files", "/none"))
			return nil
		}))
	})
	p.Stages[0].Handle()
	if function := latework.Function(p.Context()); function != "" {
		t.Errorf("%s counts as the user's", function)
	}
}
