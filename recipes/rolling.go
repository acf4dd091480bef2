package recipes

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Rolling configures a rolling update, either of handlers (see [Handler]) or of
// a whole stage (see [Host.RollingUpdate]). Each host goes through
//
//	Before, the work, After, Gate
//
// unless it has nothing to change. If there is a Before, an After or a Gate, an unfinished update
// is recorded on the host. If a run is interrupted, the next run then finishes that host,
// including After and Gate, before it starts another, unless Serial takes all hosts at once.
type Rolling struct {
	Name   string  // required, and unique on a host; hosts with the same name are in the same update
	Serial Batches // hosts at a time; nil means one; the first host's value applies

	// MaxFail is the number of failed hosts to tolerate, counting earlier stages
	// too. More failures stop the rolling update and everything after it (see
	// [Stage.MaxFail]). The zero Size tolerates none. The first host's value
	// applies.
	MaxFail Size

	// Rank is a read-only script that prints an integer or "free". Hosts are
	// updated in ascending order, so a passive node should print a lower number
	// than the active one. "free" means that the host serves no clients yet: all
	// such hosts go first, at once, and run only the work itself. If Rank is empty,
	// hosts go in the order of the stage. Hosts that an earlier run has left unfinished
	// precede the others in service, whatever their rank.
	Rank sh.Script

	// Before runs first on each host, for example to drain it. If it fails, the
	// work is skipped, so the service is untouched, and the rolling update stops.
	// After and Gate still run to undo it: immediately or, if the host is lost, in
	// the next run.
	Before []tasks.Task

	// After undoes Before once the work has succeeded. If the work fails, After is
	// skipped, so that an unhealthy host is not returned to service.
	After []tasks.Task

	// Gate runs last on each host, before the next one starts; it usually waits
	// until the host is healthy. If it fails, the rolling update stops, and the
	// handlers of the remaining hosts stay pending. The next run starts with the
	// unfinished hosts. Even if another host's failure stops that run, After runs
	// on the hosts whose work is complete. If the Rolling is removed from the
	// recipe, its markers stay on the hosts, unused.
	Gate []tasks.Task
}

// RollingUpdate runs all tasks and handlers of the stage as a rolling update.
// Every host in the stage must call it with a Rolling of the same name, and
// handlers must not have a Rolling of their own. All hosts are probed before
// the update starts; a host that is already in the desired state is skipped,
// and needs no extra round trip.
func (h *Host) RollingUpdate(r *Rolling) {
	if h.Rolling != nil && !h.Rolling.equal(r) {
		h.AddError(fmt.Errorf("the host is in two different rolling updates, %q and %q", h.Rolling.Name, r.Name))
	}
	if h.isClosed() {
		h.noteLost("RollingUpdate")
	}
	h.Rolling = r
	h.rollingAt = program.CallSite()
}

// equal ignores the Make of deferred tasks, because no two functions are equal.
func (r *Rolling) equal(other *Rolling) bool {
	return other != nil && reflect.DeepEqual(r.comparable(), other.comparable())
}

func (r Rolling) comparable() Rolling {
	for _, list := range []*[]tasks.Task{&r.Before, &r.After, &r.Gate} {
		*list = slices.Clone(*list)
		for i, t := range *list {
			if late, ok := t.(Deferred); ok {
				late.Make = nil
				(*list)[i] = late
			}
		}
	}
	return r
}

// ends reports whether the update has tasks around the work, and so needs a
// marker.
func (r *Rolling) ends() bool { return len(r.Before)+len(r.After)+len(r.Gate) > 0 }

// enclosing returns the tasks that run around the work.
func (r *Rolling) enclosing() []tasks.Task { return slices.Concat(r.Before, r.After, r.Gate) }

// validate checks the fields of r.
func (r *Rolling) validate() error {
	if r.Name == "" || len(program.UpdateMarker(r.Name).File()) > longest {
		return fmt.Errorf("Rolling.Name must be 1 to about %d characters long", longest)
	}
	errs := []error{r.Serial.Validate(), checkMaxFail(r.MaxFail)}
	for _, t := range r.enclosing() {
		if v, ok := t.(validator); ok && v.Validate() != nil {
			errs = append(errs, fmt.Errorf("%s: %w", t, v.Validate()))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("rolling update %q: %w", r.Name, err)
	}
	return nil
}

// implicit reports whether r is the update that shipped services make of their stage. It leaves no
// marker, so its name may stand for different updates in different stages.
func (r *Rolling) implicit() bool { return r != nil && r.Name == program.ShippingUpdate && !r.ends() }

// rollings returns those of [Host.allRollings] whose names must mean the same in every stage.
func (h *Host) rollings() map[string]*Rolling {
	all := h.allRollings()
	maps.DeleteFunc(all, func(_ string, r *Rolling) bool { return r.implicit() })
	return all
}

// allRollings returns the host's rolling updates, keyed by what they apply to.
func (h *Host) allRollings() map[string]*Rolling {
	all := map[string]*Rolling{}
	if h.Rolling != nil {
		all["the stage"] = h.Rolling
	}
	for _, hd := range h.Handlers {
		if hd.Rolling != nil {
			all[fmt.Sprintf("handler %q", hd.Name)] = hd.Rolling
		}
	}
	return all
}

// distinctRollings returns one of each name, in the order of their use.
func (h *Host) distinctRollings() (all []*Rolling) {
	add := func(r *Rolling) {
		if r != nil && !slices.ContainsFunc(all, func(other *Rolling) bool { return other.Name == r.Name }) {
			all = append(all, r)
		}
	}
	add(h.Rolling)
	for _, hd := range h.Handlers {
		add(hd.Rolling)
	}
	return all
}

// checkRollings validates the host's rolling updates.
func (h *Host) checkRollings() {
	known := map[string]*Rolling{}
	all := h.allRollings()
	for _, of := range slices.Sorted(maps.Keys(all)) {
		r := all[of]
		if err := r.validate(); err != nil {
			h.AddError(fmt.Errorf("%s: %w", of, err))
			continue
		}
		if known[r.Name] != nil && !known[r.Name].equal(r) {
			h.AddError(fmt.Errorf("%s: two different rolling updates are called %q", of, r.Name))
		}
		known[r.Name] = r
		if h.Rolling != nil && r != h.Rolling {
			h.AddError(fmt.Errorf("%s: cannot set Rolling, because the whole stage is already a rolling update", of))
		}
	}
}

// batches returns Serial, or its default.
func (r *Rolling) batches() Batches {
	if len(r.Serial) == 0 {
		return Batches{Hosts(1)}
	}
	return r.Serial
}

// Rolls reports whether any host in the stage takes part in a rolling update.
func (s *Stage) Rolls() bool {
	return slices.ContainsFunc(s.Hosts, func(h *Host) bool { return len(h.allRollings()) > 0 })
}

// shareImplicitUpdate lets the hosts that ship no service join the update of those that do. A host with
// rolling handlers or with YAML stays out, since those may not be allowed in an update.
func (s *Stage) shareImplicitUpdate() {
	i := slices.IndexFunc(s.Hosts, func(h *Host) bool { return h.Rolling.implicit() })
	if i < 0 {
		return
	}
	for _, h := range s.Hosts {
		if len(h.allRollings()) == 0 && h.frame == nil {
			h.Rolling = s.Hosts[i].Rolling
		}
	}
}

// checkRolling completes the stage's update, and finds contradictions between the stage and its hosts.
func (s *Stage) checkRolling() error {
	s.shareImplicitUpdate()
	if len(s.Serial) > 0 && s.Rolls() {
		return errors.New("a stage cannot have both Serial and a rolling update; use Rolling.Serial")
	}
	for _, h := range s.Hosts {
		first := s.Hosts[0].Rolling
		if (h.Rolling == nil) != (first == nil) || first != nil && h.Rolling.Name != first.Name {
			return fmt.Errorf("%s and %s must be in the same rolling update", s.Hosts[0].Name, h.Name)
		}
	}
	return errors.Join(s.Serial.Validate(), checkMaxFail(s.MaxFail))
}
