package schedule

import (
	"context"
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// play is a role that chooses its hosts when it starts, as a play of a playbook does.
type play struct{ flow program.Flow }

func (p play) Flow() program.Flow { return p.flow }

func (p play) On(h *recipes.Host) error {
	h.Do(p.flow)
	return nil
}

// flow adds the stage "play". Its hosts seem to be the expected ones until it asks the roster.
func (r *trial) flow(expected string, roster func() ([]inventory.Host, error), then ...func(program.Driver)) {
	run := func(_ context.Context, d program.Driver) error {
		err := r.hosts[d.Host()].work("play")
		for _, f := range then {
			f(d)
		}
		return err
	}
	r.play.Stage("play", named(expected), play{program.Flow{Name: "play", Run: run, Roster: roster}})
}

func roster(hosts string, err error) func() ([]inventory.Host, error) {
	return func() ([]inventory.Host, error) { return named(hosts), err }
}

func TestFlowChoosesItsHostsWhenItsStageStarts(t *testing.T) {
	errPattern := errors.New("invalid pattern")
	rule(t, "new ones within the limit are locked first", func(r *trial) {
		r.config.Limit = func(host string) bool { return host != "d" }
		r.stage("x", "b")
		r.flow("ab", roster("bcd", nil))
		r.wantDetails("a:lock b:lock | b:x | a:unlock | c:lock | b:play c:play", "")
		r.equal("error", r.Err(), nil)
	})
	rule(t, "without new ones, no lock is tried again", func(r *trial) {
		r.flow("ab", roster("b", nil))
		r.wantDetails("a:lock b:lock | b:play", "")
	})
	rule(t, "a new one widens the scope of its lock", func(r *trial) {
		r.stage("x", "a").Hosts[0].Connection.Scope = "lab"
		r.flow("", roster("a", nil))
		r.want("a:x | a:play", "")
		r.equal("scope", r.hosts["a"].lock.Scope, "")
	})
	rule(t, "an error stops the run", func(r *trial) {
		r.flow("a", roster("", errPattern))
		r.stage("y", "b")
		r.want("", "a stopped in play, b stopped in y")
		r.equal("error", r.Err(), errPattern)
	})
	rule(t, "a run that has stopped does not ask", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "a").Required = true
		r.flow("b", roster("", errPattern))
		r.want("a:x", "a failed, b stopped in play")
		r.equal("error", r.Err(), nil)
	})
}

func TestFlowDecidesAboutLaterStages(t *testing.T) {
	clearA := func(d program.Driver) { d.ClearFailures("a", true) }
	rule(t, "it may stop the run", func(r *trial) {
		r.flow("a", roster("a", nil), program.Driver.Stop)
		r.stage("y", "b")
		r.want("a:play", "b stopped in y")
	})
	rule(t, "it may readmit a failed host", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "a")
		r.flow("b", roster("b", nil), clearA)
		r.stage("y", "a")
		r.want("a:x | b:play | a:y", "")
	})
	rule(t, "but not once the run is canceled", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "a")
		r.flow("b", roster("b", nil), clearA, func(program.Driver) { r.cancel() })
		r.want("a:x | b:play", "a failed, b canceled")
	})
}
