package recipes

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// joined is a stage of the play, with the variant whose settings it has.
type joined struct {
	*Stage
	from *built
}

// merge joins the stages of the variants, keeping the order of each.
func (all builds) merge(used []*built) ([]*Stage, error) {
	var list []joined
	for _, b := range used {
		all.align(b, used[0])
		var pending []joined // wait for the next stage that others have too
		next := 0
		for _, s := range b.stages {
			if err := all.checkCreated(s, b); err != nil {
				return nil, err
			}
			i := slices.IndexFunc(list[next:], func(j joined) bool {
				return j.Name == s.Name && (!all.works(s) || !all.works(j.Stage) || sameSettings(*j.Stage, *s))
			})
			if i < 0 {
				pending = append(pending, joined{s, b})
				continue
			}
			if err := all.join(&list[next+i], joined{s, b}); err != nil {
				return nil, err
			}
			list, next, pending = slices.Insert(list, next+i, pending...), next+i+len(pending)+1, nil
		}
		list = append(list, pending...)
	}
	stages := make([]*Stage, len(list))
	for i, j := range list {
		stages[i] = all.settle(j.Stage)
	}
	return stages, nil
}

// works reports whether a stage has a host that was built with its own parameters.
func (all builds) works(s *Stage) bool {
	return slices.ContainsFunc(s.Hosts, func(h *Host) bool { return h.play == all.play && (all.included[h.Name] || all.shared(h.Host)) })
}

func sameSettings(a, b Stage) bool {
	a.Hosts, b.Hosts = nil, nil
	return reflect.DeepEqual(a, b)
}

// sameWork ignores the order, which a loop over a map changes with each build.
func sameWork(a, b *Host) bool {
	own, others := comparableCalls(a), comparableCalls(b)
	return reflect.DeepEqual(own, others) && reflect.DeepEqual(a.Rolling, b.Rolling)
}

// comparableCalls returns a host's calls by their IDs, without what follows from their positions.
func comparableCalls(h *Host) map[string][]any {
	all := map[string][]any{}
	_, calls := h.calls()
	for i, id := range h.callIDs(calls) {
		c := calls[i]
		notified := map[string]bool{}
		for _, hd := range c.Notify {
			notified[hd.Name] = true
		}
		if c.debug {
			c.Task = nil
		}
		all[id] = append(all[id], c.Task, c.handler, c.Limits, c.tags, c.section, c.branch, notified)
		if o := c.options; o != nil {
			all[id] = append(all[id], o.on, o.ignoreFailure, o.condition != "")
		}
		if c.Task != nil {
			all[id] = append(all[id], c.content().Sum())
		}
	}
	return all
}

// align puts the stages of a variant in the order of another's, if their order is a matter of chance.
// Otherwise they could not be joined, and a stage that is to run once would run for each.
func (all builds) align(b, model *built) {
	const tries = 100 // a map of two keys has its other order once in eight loops
	own, wanted := stageNames(b.stages), stageNames(model.stages)
	if slices.Equal(own, wanted) || !maps.Equal(counted(own), counted(wanted)) {
		return
	}
	for range tries {
		if !slices.Equal(own, stageNames(all.build(b.variant).stages)) {
			var order stepid.Order
			stepid.Arrange(&order, "", wanted, model.stages)
			stepid.Arrange(&order, "", own, b.stages)
			return
		}
	}
}

func stageNames(stages []*Stage) (names []string) {
	for _, s := range stages {
		names = append(names, s.Name)
	}
	return names
}

// join adds the hosts that another variant has built to a stage.
func (all builds) join(into *joined, other joined) error {
	if !all.works(other.Stage) {
		return nil
	}
	if !all.works(into.Stage) {
		*into = other
		return nil
	}
	index := map[string]int{}
	for i, h := range into.Hosts {
		index[h.Name] = i
	}
	for _, h := range other.Hosts {
		i, listed := index[h.Name]
		switch {
		case into.Once && (!listed || !sameWork(into.Hosts[i], h)):
			return all.conflict(fmt.Sprintf("stage %s runs once for all its hosts", into.Name), into.from.variant, other.from.variant)
		case h.play != all.play:
		case !listed:
			into.Hosts = append(into.Hosts, h)
		case all.shared(h.Host) && !sameWork(into.Hosts[i], h):
			return all.conflict(fmt.Sprintf("in stage %s, %s works for all hosts", into.Name, h.Name), into.from.variant, other.from.variant)
		default:
			into.Hosts[i] = h
		}
	}
	return nil
}

// checkCreated returns an error if a stage would create a host from another's parameters.
func (all builds) checkCreated(s *Stage, b *built) error {
	for _, h := range s.Creates {
		if own := all.of[h.Name]; own != nil && own != b.variant && all.works(s) {
			return all.conflict(fmt.Sprintf("stage %s creates %s", s.Name, h.Name), b.variant, own)
		}
	}
	return nil
}

func (all builds) conflict(why string, a, b *variant) error {
	return fmt.Errorf("%s, so it needs one value of %s, but there are %s and %s; set the parameters once, under \"all: vars: %[2]s:\"", why, all.variable, a.Origin, b.Origin)
}

// settle removes the hosts that the stage has only with the parameters of others. Those
// outside the limit stay, without work, so that the run can say what it leaves out.
func (all builds) settle(s *Stage) *Stage {
	s.Hosts = slices.DeleteFunc(s.Hosts, func(h *Host) bool { return h.play != all.play && all.included[h.Name] })
	for i, h := range s.Hosts {
		if h.play != all.play {
			s.Hosts[i] = all.standIn(h)
		}
	}
	if !all.works(s) {
		s.Creates, s.Confirm = nil, ""
	}
	return s
}
