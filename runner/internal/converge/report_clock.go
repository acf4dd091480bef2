package converge

import "time"

// taskClock measures the time of each task of a flow. A round trip may run the scripts of later tasks
// too, so a task gets the time of its own scripts, and all since the last report that no script has taken.
type taskClock struct {
	since   time.Time     // the last report, moved forward by each wait for other hosts
	scripts time.Duration // [Host.scriptTime] at the last report
	own     time.Duration // the time of the task's own scripts
}

// lap returns the time of the task that is being reported.
func (c *taskClock) lap(h *Host) time.Duration {
	now := time.Now()
	spent := max(now.Sub(c.since)-(h.scriptTime-c.scripts), 0) + c.own
	*c = taskClock{since: now, scripts: h.scriptTime}
	return spent
}

// exclude leaves out the time since began.
func (c *taskClock) exclude(began time.Time) { c.since = c.since.Add(time.Since(began)) }

// noteScript accounts for a script of the item. That of a delegated one is part of its owner's wait.
func (it *item) noteScript(took time.Duration) {
	if it.host == it.owner && it.delegation == nil {
		it.host.scriptTime += took
	}
}

// spent returns the time of the item's changes, and of its last probe.
func (it *item) spent() time.Duration {
	if it.seen == nil {
		return it.applied
	}
	return it.applied + it.seen.Took
}
