package converge

import "github.com/hrun-dev/hrun/internal/program"

// Claim implements [program.Driver].
func (d *driver) Claim(_ string, belongs func(program.Record) bool) []program.Record {
	return d.host.handlers.claimAll(belongs)
}

// Mark implements [program.Driver].
func (d *driver) Mark(pending bool, records ...program.Record) error {
	d.noteMarks(pending, records)
	if len(records) == 0 || d.Check() {
		return nil
	}
	return d.host.inAnyAccount(func(bool) error {
		if pending {
			return d.store.writeRecords(records)
		}
		return d.store.removeRecords(records)
	})
}

// beforeChange is called before a plan is applied, which records its handlers in the current account.
func (d *driver) beforeChange(p plan) error {
	if d.Check() || !p.changes() {
		return nil
	}
	return d.store.recordInStartAccount(p.item.notify)
}

// afterChain records the handlers of the steps that have followed a change in its chain. Only now is it
// known which of them have run.
func (d *driver) afterChain(items []*item) {
	for _, it := range items {
		if it.reported && it.result.Changed && !d.Check() {
			_ = d.store.recordInStartAccount(it.notify) // the caller notices a canceled run
		}
	}
}
