package converge

import "errors"

// maxHangs is how many probes in a row may time out where a timeout does not end the
// host's work.
const maxHangs = 3

var errNotProbed = errors.New("not checked, because an earlier probe on this host timed out")

// hangs decides, from a host's observations in order, when to stop probing it. Each probe
// of a host that hangs would use up its timeout, while other hosts wait.
type hangs struct {
	before  []*item
	inARow  int
	givenUp bool
}

// note accounts for an item with a valid observation.
func (h *hangs) note(it *item) {
	if it.seen.TimedOut() {
		h.inARow++
		// Check mode goes on if a planned change may be the fix. Apply makes that change
		// first, and then probes again.
		goesOn := it.independent || it.host.fleet.cfg.Check && (it.host.pending || differ(h.before))
		h.givenUp = h.givenUp || !goesOn || h.inARow == maxHangs
	} else {
		h.inARow = 0
	}
	if it.probesHere() {
		h.before = append(h.before, it)
	}
}
