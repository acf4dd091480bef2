package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
)

// Three kinds of work run a script, but leave the host as it is for the user; see [plan.leavesHostAsIs]:
//
//   - housekeeping, which only maintains hrun's own records;
//   - a handler that turns out to have nothing to do;
//   - a change that its task says does not count, either in its plan or, once the script has run, in its
//     output; see package [uncounted].
//
// Invariant: the handlers of a change are recorded as long as it may count.

// housekeeping reports whether the item only maintains hrun's own records.
func (it *item) housekeeping() bool {
	if m := it.marker(); m != nil {
		return it.onlyHousekeeping || program.IsHousekeeping(m.Action)
	}
	return program.IsHousekeeping(it.task)
}

// housekeeping reports whether the part has work, and all of it is housekeeping.
func (p *Part) housekeeping() bool {
	return len(p.work) > 0 && !slices.ContainsFunc(p.work, func(it *item) bool { return !it.housekeeping() })
}

// needless reports whether the preview of a handler has found that it will have nothing to do.
// Only then does that preview print anything. The plan keeps its step, so a saved plan still
// allows the handler.
func (p plan) needless() bool {
	return p.item.marker() != nil && len(p.previews) == 1 && p.previews[0] != ""
}

// counts reports whether the steps count as a change, as far as is known.
func (p plan) counts() bool { return p.change.Found != uncounted.Note }

// mayCount reports whether the steps count, or their output has yet to decide that.
func (p plan) mayCount() bool { return p.counts() || uncounted.Judged(p.change.Script()) }

// foundAfterChange returns the [tasks.Change.Found] to report once the change is made: [uncounted.Note] if it
// has not counted, and otherwise found, which is from the latest plan.
func (p plan) foundAfterChange(found string) string {
	out := p.item.output
	changedNothing := out != nil && uncounted.Idle(out.Stdout) && uncounted.Judged(p.change.Script())
	switch {
	case !p.mayCount(), changedNothing:
		return uncounted.Note
	case found == uncounted.Note: // it has counted after all
		return ""
	}
	return found
}
