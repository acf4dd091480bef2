package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/engine/stalecaches"
)

// Invariant: if a run has failed for a cache whose file is known, a later run of the same client fails or
// warns for the same steps; see package stalecaches.

// retries is what a run compares with earlier ones, and leaves for later ones.
type retries struct {
	ran     stalecaches.Run                // only if an earlier run has failed
	seen    []stepid.Step                  // since the first local write; a later build lacks those that After has added
	refused map[string]stalecaches.Refusal // by path
}

func newRetries() retries {
	return retries{refused: map[string]stalecaches.Refusal{}}
}

// noteForRetry follows a stage.
func (c *comparison) noteForRetry() {
	if c.caches.written {
		c.retries.seen = append(c.retries.seen, c.stepsRun()...)
	}
	if c.run.engine.StaleCaches.IsEmpty() {
		return
	}
	ran := &c.retries.ran
	ran.Listed = append(ran.Listed, slices.DeleteFunc(c.stepsRun(), c.isOutsideLimit)...)
	ran.Reached = append(ran.Reached, c.stepsReached()...)
	ran.Observation = c.observation()
}

func (c *comparison) observation() stalecaches.Observation {
	seen := stalecaches.Observation{Reads: maps.Clone(c.run.engine.BuildReads.Reads())}
	for _, s := range c.done[:c.at+1] {
		seen.Stages = append(seen.Stages, s.Name)
	}
	return seen
}

func (c *comparison) isOutsideLimit(s stepid.Step) bool { return !c.run.fleet.Selected(s.Host) }

// noteStaleCache takes a file for which the run fails, and the steps that may have used it.
func (c *comparison) noteStaleCache(path string, steps []stepid.Step) {
	file, changed := c.caches.watch.ChangeOf(path)
	if !changed {
		return
	}
	refusal, known := c.retries.refused[file.Path()]
	if !known {
		refusal = stalecaches.NewRefusal(file, c.observation())
		c.retries.refused[file.Path()] = refusal
	}
	for _, s := range steps {
		if !s.Rescues {
			refusal.Add(s)
		}
	}
}

// refuseRetry is called at the end of a run, and updates the client's memory. It returns err if that is not nil, and
// otherwise an error if the run has repeated a step that was refused.
func (b *builder) refuseRetry(err error) error {
	memory := b.run.engine.StaleCaches
	for path := range b.observed.files { // this run has filled the cache again
		memory.Forget(paths.Real(path))
	}
	repeated, possible := memory.Repeated(b.retries.ran)
	for _, path := range possible {
		b.run.events.Warn(warning.LocalFile.Labelf("the recipe may still have the old content of %s, for which an earlier run has failed", path))
	}
	for _, r := range b.retries.refused {
		r.AddKnown(slices.Concat(b.retries.seen, allListedSteps(b.last)))
		memory.Add(r)
	}
	if len(repeated) == 0 {
		return err
	}
	return cmp.Or(err, fmt.Errorf("an earlier run has failed for the old content of %s, and this one has the same steps; "+
		"read the file each time; if the steps are right as they are, use a new runner.Client", repeated[0]))
}
