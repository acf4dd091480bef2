package vm

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/hosts"
)

// resolveOnBastions adds a stage for each bastion, in which it learns the names of
// machines that were added after it. hrun cannot connect to those until then.
func (s seeder) resolveOnBastions(play *recipes.Play) {
	for _, bastion := range s.machines {
		is, behind := s.particular[bastion.Name], s.resolvedBy(bastion.Name)
		if len(behind) == 0 || !is.starts() || is.UserData != "" {
			continue
		}
		stage := play.Stage("names on "+bastion.Name, []inventory.Host{bastion}, recipes.RoleFunc(func(h *recipes.Host) error {
			for _, m := range behind {
				h.Do(resolvable{hosts.Entry{Address: m.Address.Addr(), Names: s.hostNames(m), Exclusive: true}})
			}
			return nil
		}))
		stage.Creates, stage.Unreachable = behind, recipes.AwaitBoot(s.Boot)
	}
}

// resolvedBy returns the machines that are reached by name through a bastion.
func (s seeder) resolvedBy(bastion string) []inventory.Host {
	var all []inventory.Host
	for _, m := range s.machines {
		if via := m.Connection.Via; dialled(m) == "" && len(via) > 0 && via[len(via)-1] == bastion {
			all = append(all, m)
		}
	}
	return all
}

// resolvable is a hosts entry that tolerates the aliases that other recipes add.
type resolvable struct{ hosts.Entry }

// Plan changes nothing if the address already has all the names.
func (r resolvable) Plan(got string) (tasks.Change, error) {
	for line := range strings.Lines(got) {
		entry, _, _ := strings.Cut(line, "#")
		fields := strings.Fields(entry)
		missing := func(name string) bool { return !slices.Contains(fields, name) }
		if !missing(r.Address.String()) && !slices.ContainsFunc(r.Names, missing) {
			return tasks.Change{}, nil
		}
	}
	return r.Entry.Plan(got)
}

// Sample simulates a new bastion, which has the entry from its seed.
func (r resolvable) Sample() (before, after string) {
	_, after = r.Entry.Sample()
	return after, after
}
