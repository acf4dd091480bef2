package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// probing returns what the engine has to know about the probe of one of the call's tasks. The facts
// that a play starts with count as a state, so that all plays can share one probe.
func (h *host) probing(t tasks.Task) (p program.Probing) {
	c := h.call
	m := c.run.modules[c.task.Module]
	if o, ok := t.(module.Outbound); ok {
		p.Outbound = o.Outbound()
	}
	p.Outbound = p.Outbound || m.Server != "" && c.bridged == nil && effects.IsOtherMachine(h.args.String(m.Server))
	p.Value = h.readOnly || m.Reports && c.task != c.gather
	if pair, ok := t.(module.Paired); ok && pair.Paired() {
		p.Paired = true
		p.Outbound = true
	}
	_, p.Awaits = t.(module.Wait)
	return p
}

// expire drops all that was probed so far, after something that may have changed any host.
func (r *Run) expire() {
	if d := r.engine(); d != nil {
		d.Expire()
	}
}
