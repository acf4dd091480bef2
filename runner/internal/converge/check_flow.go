package converge

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// A check cannot plan a task that waits, but the tasks after it must not ignore it:
//
//	- copy: {src: a.conf, dest: /etc/a.conf}       # waits, since the command has not run
//	  when: command_result.rc == 0
//	- lineinfile: {path: /etc/a.conf, line: x}     # has to wait, too
//
// So the flow declares the effects of such a step, without probing it.
//
// Invariant: what a declared step may alter is unknown in the forecast from then on.

// DeclareEffects implements [program.Driver].
func (d *driver) DeclareEffects(s *program.Step, certain bool) (opaque bool) {
	h := d.host
	it := d.flow.child(s)
	if s.DryRun {
		return false
	}
	h.fleet.irreversible.note(plan{item: it})
	record := func() { it.declareEffects(certain) }
	if !h.seen.primed || s.On != nil || h.replays() {
		record()
	} else if err := it.withHostReads(d.ctx, record); fault.Is[*fault.HostError](err) {
		h.session.Recover() // the next step connects again
	}
	return plan{item: it}.opaque()
}

func (d *driver) Earlier() string { return d.host.forecasts.lastChange() }

func (d *driver) AlteredLocally(r effect.Resource) (cause string) {
	h := d.host
	if !d.Check() || h.forecasts.of(controlNode).Empty() {
		return ""
	}
	local := inventory.Host{Connection: inventory.Connection{Kind: inventory.Local}}
	return h.forecasts.viewOf(local, "").Cause([]effect.Resource{r})
}

// AlteredLocally keeps its answers for a takeover, which has only a rough forecast.
func (r recorder) AlteredLocally(resource effect.Resource) (cause string) {
	if !r.Check() {
		return ""
	}
	answer, _, _ := r.Record("altered "+string(resource.Kind)+" "+resource.Name, true, func() []byte {
		if cause := r.driver.AlteredLocally(resource); cause != "" {
			return []byte(cause)
		}
		return nil
	})
	return string(answer)
}
