package engine

import (
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// Review carries the leftovers that a check plans to remove to the apply that follows it. That removes only
// those, and only if it finds them to be leftovers itself. The zero value allows no removal.
type Review struct {
	prune.Selection
	planned []converge.Leftovers
}

// selection is zero for a nil review.
func (r *Review) selection() prune.Selection {
	if r == nil {
		return prune.Selection{}
	}
	return r.Selection
}

// keep replaces what an earlier check has found.
func (r *Review) keep(found []converge.Leftovers) {
	r.planned = nil
	for _, of := range found {
		of.Found = slices.DeleteFunc(slices.Clone(of.Found), func(l prune.Leftover) bool { return !l.Selected })
		if len(of.Found) > 0 {
			r.planned = append(r.planned, of)
		}
	}
}

// Paths returns the planned removals, each as HOST:PATH.
func (r *Review) Paths() (all []string) {
	for _, of := range r.planned {
		var hidden secret.Set
		hidden.Add(of.Secrets...)
		for _, l := range of.Found {
			all = append(all, of.Account.Name+":"+printable.Text(hidden.Text(l.Name)))
		}
	}
	return all
}

// confirm returns the planned removals. One that is not among the leftovers now changes nothing, but stays
// in its place, since a saved plan knows its tasks by their positions.
func (r *Review) confirm(now []converge.Leftovers) (all []converge.Leftovers) {
	type key struct{ machine, path string }
	objections := map[key]string{}
	for _, of := range now {
		for _, l := range of.Found {
			objections[key{of.Machine, l.Name}] = l.Kept
		}
	}
	for _, of := range r.planned {
		of.Found = slices.Clone(of.Found)
		for i, l := range of.Found {
			why, isLeftover := objections[key{of.Machine, l.Name}]
			if !isLeftover {
				why = "unlike the check, the run has not found it to be a leftover"
			}
			of.Found[i].Removal.Kept = why
		}
		all = append(all, of)
	}
	return all
}

// pruning is the recipe that removes leftovers. A host that has some in two accounts needs two stages.
type pruning []converge.Leftovers

func (all pruning) Build(p *recipes.Play) error {
	for n := 1; len(all) > 0; n++ {
		var hosts []inventory.Host
		var later pruning
		found := map[string][]prune.Leftover{}
		for _, of := range all {
			if found[of.Account.Name] != nil {
				later = append(later, of)
				continue
			}
			hosts = append(hosts, of.Account)
			found[of.Account.Name] = of.Found
		}
		name := "prune leftovers"
		if n > 1 {
			name += " of account " + strconv.Itoa(n)
		}
		p.Stage(name, hosts, recipes.RoleFunc(func(h *recipes.Host) error {
			for _, l := range found[h.Name] {
				h.Task(l.Removal)
			}
			return nil
		}))
		all = later
	}
	return nil
}
