package program

import (
	"cmp"
	"iter"
	"slices"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Segment is a part of a stage that every host finishes before any host starts the
// next part. A stage without rolling handlers is one segment.
type Segment struct {
	Rolling bool
	Parts   map[string]*Part // by host

	// Late, if not nil, is the only work of a stage whose hosts are known when it starts.
	// See [Flow.Roster].
	Late *Step
}

// Handle carries the segments of a stage through the public API, and offers nothing outside
// this module.
type Handle struct{ segments []Segment }

// Wrap returns the handle of a stage's segments.
func Wrap(segments []Segment) Handle { return Handle{segments} }

// Unwrap returns the segments of a handle.
func Unwrap(h Handle) []Segment { return h.segments }

// Part is one host's work in a segment.
type Part struct {
	Work []*Step

	// These fields are set only in a rolling update; see recipes.Rolling.
	Before, After, Gate []*Step
	End                 []*Step // the marker of the unfinished update; empty if there is only Work
	Rank                sh.Script
	Batches             Batches
	MaxFail             Limit
	Caller              Caller // of Host.RollingUpdate, or of its first handler

	Outages []Outage

	Flattened []*Part // those that [Flatten] has made it from

	// Titles returns those of the host's tasks in the whole stage, even if a filter has left them out. It may be nil.
	Titles func() []string

	// Unfiltered returns the host's stages as a run without a filter has them. It is nil in such a run.
	Unfiltered func() []HostStage
}

// Outage is the part of a rolling update in which a service may be down. An update without a marker only knows from
// this that the host may be out of service.
type Outage struct {
	Warning string // for a run that leaves the host in it

	// What the host's facts show:
	Down       bool // the service is not running
	Unfinished bool // an earlier run has begun an update
	Repeats    bool // that was for the same work

	// Titles of tasks. It begins once one of the first has a change, and ends once one of the others succeeds.
	Begins, Ends []string
}

// HostStage is one host's work in a stage.
type HostStage struct {
	Name     string
	ReadOnly bool
	Parts    []*Part
}

// Batches says how many of all hosts a batch holds. Batches are counted from 0.
type Batches interface{ Size(batch, all int) int }

// Limit says whether n of all hosts are too many.
type Limit interface{ ExceededBy(n, all int) bool }

// Flatten returns one segment with all that a read-only stage evaluates: tasks and
// pending handlers, but not the steps around a rolling update.
func Flatten(segments []Segment) Segment {
	parts := map[string]*Part{}
	for _, seg := range segments {
		for host, part := range seg.Parts {
			parts[host] = cmp.Or(parts[host], &Part{})
			parts[host].Work = slices.Concat(parts[host].Work, part.Work, part.End)
			parts[host].Flattened = append(parts[host].Flattened, part)
		}
	}
	return Segment{Parts: parts}
}

// Walk yields the steps in order, each followed by those that it contains.
func Walk(steps ...*Step) iter.Seq[*Step] {
	return func(yield func(*Step) bool) { walk(steps, yield) }
}

func walk(steps []*Step, yield func(*Step) bool) bool {
	for _, s := range steps {
		if !yield(s) || s.If != nil && !yield(s.If) {
			return false
		}
		if b := s.Block; b != nil && !walk(slices.Concat(b.Body, b.Rescue, b.Always), yield) {
			return false
		}
	}
	return true
}
