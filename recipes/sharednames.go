package recipes

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// sharedNames records handlers, rolling updates and conditional tasks across stages. A host identifies them by name
// alone, so a name must mean the same in every stage. The zero value is empty.
type sharedNames struct {
	handlers   map[hostAndName]*Handler
	rollings   map[hostAndName]*Rolling
	conditions map[hostAndName]string // the place of the stage

	severalBuilds bool // each has its own copy of a function, so values are compared by their content
}

type hostAndName struct{ host, name string }

// add takes a host in one stage, and returns its conflicts with earlier stages.
func (n *sharedNames) add(h *Host) (conflicts []error) {
	if n.handlers == nil {
		n.handlers, n.rollings, n.conditions = map[hostAndName]*Handler{}, map[hostAndName]*Rolling{}, map[hostAndName]string{}
	}
	for _, hd := range h.Handlers {
		key := hostAndName{h.Name, hd.Name}
		if known, ok := n.handlers[key]; !ok {
			n.handlers[key] = hd
		} else if !n.sameHandler(known, hd) {
			conflicts = append(conflicts, fmt.Errorf("another stage has a different handler called %q", hd.Name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(h.conditions)) {
		key := hostAndName{h.Name, name}
		if place, ok := n.conditions[key]; ok && place != h.place {
			conflicts = append(conflicts, fmt.Errorf("%s: an earlier stage of this name has a task of this name with IfChanged; rename one", name))
		}
		n.conditions[key] = h.place
	}
	for _, r := range h.rollings() {
		key := hostAndName{h.Name, r.Name}
		if known, ok := n.rollings[key]; !ok {
			n.rollings[key] = r
		} else if !n.sameRolling(known, r) {
			conflicts = append(conflicts, fmt.Errorf("another stage has a different rolling update called %q", r.Name))
		}
	}
	return conflicts
}

func (n *sharedNames) sameHandler(a, b *Handler) bool {
	return a == b || sameAction(a.Action, b.Action) || n.severalBuilds && equalActions(a.Action, b.Action)
}

func (n *sharedNames) sameRolling(a, b *Rolling) bool {
	return a == b || a.equal(b) || n.severalBuilds && stepid.Of(*a).Sum() == stepid.Of(*b).Sum()
}

// checkNewNames implements [program.Outline.CheckNewNames].
func (p *Play) checkNewNames() error {
	names := sharedNames{severalBuilds: true}
	var errs []error
	for i, s := range p.Stages {
		for _, h := range s.Hosts {
			conflicts := names.add(h)
			if i >= p.past.Stages && len(conflicts) > 0 {
				errs = append(errs, &program.HostWorkError{Stage: s.Name, Host: h.Name, Err: conflicts[0]})
			}
		}
	}
	return errors.Join(errs...)
}
