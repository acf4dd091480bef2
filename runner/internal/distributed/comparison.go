package distributed

import (
	"context"
	"maps"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/event"
)

// The client contacts no host, so the digest of its request lacks the work that follows a fact or a result. A worker
// with an old file, variable or program would do other work there, and succeed. So workers record the plays that they
// run, and the client builds each again with their facts.
//
// A difference is only a doubt: a correct recipe may read a file or a variable that only workers have.

// IsPartial reports whether the [Digest] of a play's first build leaves out some of its work.
func IsPartial(play *recipes.Play) bool {
	return len(play.Needs()) > 0 || program.OutlineOf(play.Context()).Hides()
}

// Comparison is the client's side of that. It is not safe for concurrent use.
type Comparison struct {
	Build    func(recipes.Facts) (*recipes.Play, error)
	Selected func(host string) bool
	Queues   []string
	Events   *event.Emitter // gets the warnings

	// Isolate takes back what a function changes in the client's recipes.
	Isolate func(func())

	builds    map[int]*claims // the latest ones, by number
	differing map[string]bool // the queues that need no further comparison
}

// claims is what the workers have recorded of one play.
type claims struct {
	facts    recipes.Facts // nil until the first queue has sent them
	waiting  []claim       // for those
	verdicts map[string]verdict
}

type claim struct{ queue, digest string }

// verdict is the zero value if a worker's play is the client's.
type verdict struct {
	differs bool
	unknown string // why that cannot be told
}

// Compare implements [journal.Comparer].
func (c *Comparison) Compare(ctx context.Context, queue string, theirs journal.Build) {
	if c.builds == nil {
		c.builds, c.differing = map[int]*claims{}, map[string]bool{}
	}
	delete(c.builds, theirs.Number-2) // workers keep in step
	if c.builds[theirs.Number] == nil {
		c.builds[theirs.Number] = &claims{verdicts: map[string]verdict{}}
	}
	b := c.builds[theirs.Number]
	b.waiting = append(b.waiting, claim{queue, theirs.Digest})
	if theirs.HasFacts && b.facts == nil {
		b.facts = recipes.Facts{}
		maps.Copy(b.facts, theirs.Facts)
	}
	if b.facts == nil {
		return
	}
	for _, claim := range b.waiting {
		if c.differing[claim.queue] {
			continue
		}
		v, known := b.verdicts[claim.digest]
		if !known {
			v = c.judge(ctx, b.facts, claim.digest, theirs.Number > 0)
			b.verdicts[claim.digest] = v
		}
		c.differing[claim.queue] = v.differs
		if ctx.Err() == nil {
			c.report(claim.queue, v)
		}
	}
	b.waiting = nil
}

// Err implements [journal.Comparer].
func (c *Comparison) Err() error { return c.Events.Mask.Error(c.Events.Refusal()) }

func (c *Comparison) judge(ctx context.Context, facts recipes.Facts, theirs string, stagesHaveRun bool) verdict {
	play, own, err := c.build(facts)
	switch {
	case err != nil:
		return verdict{unknown: "the client cannot build it: " + err.Error()}
	case own == theirs:
		return verdict{}
	case mayMakeFiles(play):
		return verdict{unknown: "it differs, but may depend on files that the run makes on the control node"}
	case mayKeepResults(play, stagesHaveRun):
		return verdict{unknown: "it differs, but may depend on what a function of After has kept"}
	}
	for range stepid.Confirmations(ctx) {
		_, again, _ := c.build(facts)
		if again != own {
			return verdict{unknown: "it differs in each build; sort the keys of a map, and pass a time or a random value as a parameter"}
		}
	}
	return verdict{differs: true}
}

func (c *Comparison) build(facts recipes.Facts) (play *recipes.Play, digest string, err error) {
	c.Isolate(func() {
		play, err = c.Build(facts)
		if err == nil {
			err = Check(play, c.Selected, c.Queues) // it calls functions of After, as it has on the worker
		}
		if err == nil {
			digest, err = DigestWithGuesses(play, c.Selected)
		}
	})
	return play, digest, err
}

func mayKeepResults(play *recipes.Play, stagesHaveRun bool) bool {
	outline := program.OutlineOf(play.Context())
	for i := range play.Stages {
		if stagesHaveRun && len(outline.AfterFuncs(i)) > 0 {
			return true
		}
	}
	return len(outline.Setters) > 0
}

func mayMakeFiles(play *recipes.Play) bool {
	for i := range play.Stages {
		if len(program.OutlineOf(play.Context()).LocalTasks(i)) > 0 {
			return true
		}
	}
	return false
}

func (c *Comparison) report(queue string, v verdict) {
	switch {
	case v.differs:
		c.Events.Warn(warning.WorkerDiffers.Labelf("the worker of queue %s does other work than the client would, so its hosts may get old files or values; "+
			"give it the client's program, project, secrets and Go toolchain, and apply again", queue))
	case v.unknown != "":
		c.Events.Warn(warning.WorkerUnverified.Label("the workers' play is not verified, since " + v.unknown))
	}
}
