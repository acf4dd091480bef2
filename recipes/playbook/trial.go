package playbook

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// bridgeTrial returns the function that tests ansible-core before the run, or nil if no plugin will run.
func (f *preflight) bridgeTrial(p *recipes.Play) func(python.Part) error {
	build := program.BuildOf(p.Context())
	confined := roster.Unwrap(p.Inventory.Roster(localhost(p.Inventory))).Resolver().Confined
	if build.Listing || build.SyntaxCheck || build.Simulation.Active || confined {
		return nil
	}
	// The run's own process would end with this build, and be started again. It takes over the inventory's.
	own := f.run.Bridge().Python
	return func(part python.Part) error { return cmp.Or(own.Earlier, own).Try(p.Context(), part) }
}
