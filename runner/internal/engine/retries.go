package engine

import (
	"cmp"
	"fmt"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/engine/stalecaches"
)

// Invariant: if a run has failed for a cache, and some steps have shown the old content, a later run of the same
// client fails for the same steps; see package stalecaches.

// retries is what a run compares with earlier ones, and leaves for later ones.
type retries struct {
	ran     stalecaches.Steps              // only if an earlier run has failed
	refused map[string]stalecaches.Refusal // by path
}

func newRetries() retries {
	return retries{ran: stalecaches.Steps{}, refused: map[string]stalecaches.Refusal{}}
}

// noteForRetry follows a stage.
func (c *comparison) noteForRetry() {
	if !c.run.engine.StaleCaches.IsEmpty() {
		c.retries.ran.Add(c.stepsReached())
	}
}

// noteStaleCache takes a file for which the run fails, and the steps that may have used it.
func (c *comparison) noteStaleCache(path string, steps []stepid.Step) {
	for _, s := range steps {
		file, found := c.caches.watch.OriginalIn(s.Texts, path)
		if !found {
			continue
		}
		key := paths.Real(path)
		if _, known := c.retries.refused[key]; !known {
			c.retries.refused[key] = stalecaches.Refusal{File: file, Steps: stalecaches.Steps{}}
		}
		c.retries.refused[key].Steps.Add([]stepid.Step{s})
	}
}

// refuseRetry is called at the end of a run, and updates the client's memory. It returns err if that is not nil, and
// otherwise an error if the run has repeated a step that was refused.
func (b *builder) refuseRetry(err error) error {
	memory := b.run.engine.StaleCaches
	for path := range b.observed.files { // this run has filled the cache again
		memory.Forget(paths.Real(path))
	}
	repeated := memory.Repeated(b.retries.ran)
	for _, r := range b.retries.refused {
		memory.Add(r)
	}
	if len(repeated) == 0 {
		return err
	}
	return cmp.Or(err, fmt.Errorf("the recipe still has the old content of %s, for which an earlier run has failed; "+
		"read the file each time; to send the old content on purpose, use a new runner.Client", repeated[0]))
}
