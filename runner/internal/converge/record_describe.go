package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program"
)

// description is a host's part of the search for leftovers. Flows add to it as they run. The tasks of a
// recipe are known in advance, so they are added at the end, whether or not they have run.
type description struct {
	work []*item            // of all its stages
	of   *prune.Description // nil until it is needed
}

// get returns the description of h, and makes h an owner of claims. It returns nil if the run wants none.
func (d *description) get(h *Host) *prune.Description {
	if book := h.fleet.cfg.Book; d.of == nil && book != nil && h.record.on {
		d.of = book.Of(h.record.run.Project, h.Name)
	}
	return d.of
}

// Description implements [prune.Describer].
func (d *driver) Description() (_ *prune.Description, conditional bool) {
	return d.host.description.get(d.host), d.flow.isConditional()
}

// Description implements [prune.Describer].
func (d refusalDriver) Description() (_ *prune.Description, conditional bool) {
	return d.Driver.(prune.Describer).Description()
}

// isConditional reports whether the next run may lack the item, or not reach it, because of a result.
func (it *item) isConditional() bool {
	return it.dynamic || it.step.Query != nil || it.step.Flow != nil && (it.lazy || it.when != nil)
}

// finish completes the description once all stages have run. It returns nil if there is none.
func (d *description) finish(h *Host) *prune.Description {
	if len(d.work) == 0 || h.Elsewhere() || d.get(h) == nil {
		return nil
	}
	if h.Failed() || h.Outcome.Absent() || h.recovered() || h.fleet.Halted() {
		d.of.Incomplete = true
	}
	for _, it := range descendants(d.work) {
		isSkipped := !it.reported || it.result.Skipped || it.result.Err != nil
		switch {
		case it.step.Kind == program.Stream && isSkipped:
			d.of.Doubt(prune.Interpreted)
		case it.step.Kind == program.Task && it.task != nil:
			d.addTask(it)
		}
	}
	return d.of
}

func (d *description) addTask(it *item) {
	work := prune.Work{Task: it.task, Machine: it.host.Name, Changed: it.result.Changed && !it.differs}
	work.Differs = it.differs || it.result.Err != nil
	work.Skipped = !it.reported || it.result.Skipped
	probed := it
	if it.delegation != nil {
		work.Machine = it.step.On.Name
		probed = it.delegation.remote
	}
	if probed != nil && probed.probed() {
		work.Got = probed.seen.Stdout
	}
	// As long as the task is there, it keeps what it has made: it may declare less once it is in sync.
	key := prune.KeyOf("recipe", it.step.Title)
	d.of.Doubt(key)
	d.of.Add(work, prune.Maker{Task: key, Varies: it.isConditional()})
}

// CloseBook completes the descriptions of all hosts. No host may be at work.
func (f *Fleet) CloseBook(complete func(host string, d *prune.Description)) {
	for _, h := range f.Hosts() {
		if d := h.description.finish(h); d != nil {
			complete(h.Name, d)
		}
	}
	f.cfg.Book.Close()
}

// add notes the work of a part.
func (d *description) add(p *Part) {
	if p.Host.fleet.cfg.Book != nil {
		d.work = append(d.work, slices.Concat(p.before, p.work, p.after, p.gate)...)
	}
}
