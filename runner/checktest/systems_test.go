package checktest_test

import (
	"slices"
	"testing"
	"time"

	udiff "github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// optionsFor returns the options with which local hosts have the tools of a system, unless that is empty.
func optionsFor(t *testing.T, system systemtest.System) runner.Options {
	t.Helper()
	if system == "" {
		return runner.Options{}
	}
	login := slices.Concat(system.Start(t).Enter, []string{"env"}, system.Login())
	return runner.Options{Dialers: transport.ByKind{inventory.Local: local.Prefix(func(inventory.Host) []string { return login })}}
}

// compareWithReference requires that a scenario leaves the same files with the site's tools as with those of this machine.
func compareWithReference(t *testing.T, at site, s scenario, l language) {
	t.Helper()
	leaves := func(options runner.Options) string {
		began := time.Now()
		at.reset()
		at.begin(s.start)
		_, err := runner.New(at.inventory, options).Apply(t.Context(), l.recipe(t, at, s))
		if err != nil { // how far the other hosts have come depends on timing
			return "the run fails\n"
		}
		return systemtest.Listing{Scratch: at.root, Began: began}.Of(t, at.root)
	}
	if diff := udiff.Unified("this machine", string(at.system), leaves(runner.Options{}), leaves(at.options)); diff != "" {
		t.Errorf("the scenario leaves other files:\n%s\n%s", diff, l.source(at.root, s))
	}
}
