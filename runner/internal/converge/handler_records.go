package converge

import "github.com/hrun-dev/hrun/internal/program"

// A record is the marker of a playbook's handler; see [program.Record]. The script of a change writes it in
// the account that makes the change. The driver adds a copy in the account that the flow started in, where
// the next run will look (handler_store.go), and lets the flow take over, write and remove records itself.
//
// Invariant: a check writes and removes none.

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

// beforeChange records the handlers of a plan in the start account, before the plan is applied.
func (d *driver) beforeChange(p plan) error {
	if d.Check() || !p.changes() {
		return nil
	}
	return d.store.recordInStartAccount(p.item.notify)
}

// afterChain does the same for the later steps of a chain, and for a delegated step. Only now is it
// known which of them have changed anything.
func (d *driver) afterChain(items []*item) {
	for _, it := range items {
		if it.reported && it.result.Changed && !d.Check() {
			_ = d.store.recordInStartAccount(it.notify) // the caller notices a canceled run
		}
	}
}
