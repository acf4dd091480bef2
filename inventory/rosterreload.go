package inventory

import (
	"maps"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

func (r *liveRoster) Sources() []string {
	sources := slices.Clone(r.env.origin.paths)
	for i, source := range sources {
		if _, err := os.Stat(source); err == nil { // or else it is a list of hosts
			sources[i] = paths.Abs(source)
		}
	}
	return sources
}

// remember, if deferred, keeps an addition that has succeeded.
func (r *liveRoster) remember(failed *error, addition func(*liveRoster) error) {
	if *failed == nil {
		r.additions = append(r.additions, addition)
	}
}

func (r *liveRoster) Reload() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.env.origin.paths) == 0 {
		return nil
	}
	inv, err := r.inv.reloaded()
	if err != nil {
		return err
	}
	fresh, err := r.replayed(inv)
	if err != nil {
		return err
	}
	// A play may still run on a host that is gone, and must not take its name for its address.
	maps.Copy(fresh.others, r.others)
	for _, name := range r.names() {
		fresh.others[name] = r.listed(name)
	}
	r.rosterState = fresh.rosterState
	return nil
}

// replayed returns the roster of another inventory, with the same additions.
func (r *liveRoster) replayed(inv *Inventory) (*liveRoster, error) {
	fresh := newRoster(inv, r.local)
	for _, addition := range r.additions {
		if err := addition(fresh); err != nil {
			return nil, err
		}
	}
	return fresh, nil
}

// reloaded reads the sources of an inventory again, and repeats what has been done to it.
func (inv *Inventory) reloaded() (*Inventory, error) {
	d := newDraft()
	d.env = inv.env.derived()
	d.env.origin = origin{extras: inv.env.origin.extras, plugins: inv.env.origin.plugins}
	d.env.from.Extra, d.env.from.Warn = nil, nil
	fresh, err := d.load(inv.env.origin.paths)
	if err != nil {
		return nil, err
	}
	for _, f := range inv.maps {
		fresh = fresh.Map(f)
	}
	return fresh, nil
}
