package converge

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

// forecast says which handlers will be pending once the planned changes are applied.
// It goes by name, as the host does, so that it holds across stages and flushes.
type forecast map[string]bool

// add accounts for the change of an item.
func (f forecast) add(it *item) {
	for _, hd := range it.notify {
		f[hd.Name] = true
	}
	if d, ok := it.handler(); ok {
		f[d.Handler.Name] = false
	}
}

// output returns what the item's probe will print by then.
func (f forecast) output(it *item) string {
	if d, ok := it.handler(); ok {
		switch pending, known := f[d.Handler.Name]; {
		case pending:
			return recipes.Owed
		case known:
			return recipes.Free
		}
	}
	return it.seen.Stdout
}

// handlerScripts returns the scripts of a host's first round trip. The first one lists
// its pending handlers. In check mode, one follows for each of the returned handlers,
// and tests whether the host could run it.
func handlerScripts(h *Host) (scripts []session.Script, checked []*item) {
	timeout := h.fleet.cfg.TaskTimeout
	scripts = []session.Script{{Body: recipes.Pending, Timeout: timeout}}
	for _, it := range h.items {
		if d, ok := it.handler(); ok && h.fleet.cfg.Check {
			if r, ok := d.Handler.Action.(tasks.Refuser); ok {
				scripts, checked = append(scripts, session.Script{Body: r.Fits(), Timeout: timeout}), append(checked, it)
			}
		}
	}
	return scripts, checked
}

// Handlers returns the handlers of all stages that were added to the host.
func (h *Host) Handlers() (all []recipes.Debt) {
	for _, it := range h.items {
		if d, ok := it.handler(); ok {
			all = append(all, d)
		}
	}
	return all
}
