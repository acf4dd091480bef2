package converge

import (
	"cmp"
	"errors"
	"path"

	"github.com/hrun-dev/hrun/tasks"
)

// The shell writes consecutive files of one directory as a series, which takes far fewer processes; see
// package filebatch. A series may decline, for example if the third of its ten files is no longer what its
// change was planned from. Then a new plan helps. If it declines because something about the host is
// unusual, the tasks run their own scripts instead.
//
// Invariant: a series is not tried forever, and a file that it may have written is never reported as
// unchanged. See TestSeriesThatEndsUnseenCountsAsChanged.

// maxDeclines is how often a series may decline the changes of one task.
const maxDeclines = 2

var errUnverified = errors.New("the file was written, but the run stopped before it was verified")

// writer returns the task, unless it has to run its own script.
func (it *item) writer() tasks.Task {
	if it.declines >= maxDeclines || it.host.noSeries {
		return nil
	}
	return it.task
}

// noteDeclined blames tasks if the chain has ended at a series, so that it is not tried forever.
func (c *chain) noteDeclined() {
	if c.done == len(c.links) || !c.links[c.done].InSeries() {
		return
	}
	c.plans[c.done].item.stale = 0 // its own guard may not be at fault
	if c.declined != nil {
		c.declined.declines = maxDeclines
		return
	}
	if c.plans[c.done].item.early { // an earlier link may have ended the chain, and the next one starts here
		return
	}
	dir := path.Dir(c.links[c.done].Change.Write.Path)
	end := c.done
	stale := false
	for ; end < len(c.links) && c.links[end].InSeries() && path.Dir(c.links[end].Change.Write.Path) == dir; end++ {
		if it := c.plans[end].item; it.seen.Err != nil || it.seen.Stdout != c.links[end].Seen {
			it.declines++
			stale = true
		}
	}
	for i := c.done; i < end && !stale; i++ {
		c.plans[i].item.declines = maxDeclines
	}
}

// leaveUnverified makes sure that the files of a broken chain are not reported as unchanged. Those
// that are known to be written fail, unless they are probed again. If the shell has gone before
// the end of the chain, it may have written any of the others too.
func (c *chain) leaveUnverified() {
	for i := range c.plans {
		it := c.plans[i].item
		editsFile := c.links[i].InSeries() || c.links[i].Edit != nil && !c.plans[i].change.Always
		switch {
		case it.reported || !editsFile:
		case c.written[i]:
			it.lastErr = cmp.Or(it.lastErr, errUnverified)
		case !c.ended && c.failure == nil:
			it.started = cmp.Or(it.started, &c.plans[i])
		}
	}
}
