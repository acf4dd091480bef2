package plans

import (
	"cmp"
	"maps"
	"slices"
)

// oneSided judges what only one side changes.
func (c *comparison) oneSided(s subject, side int) {
	var resources [2]*resource
	resources[side] = c.plans[side].resources[s]
	res, f := resources[side], finding(s, "", resources)
	why := cmp.Or(res.why, res.maybe)
	// A task that waits may turn out to be in sync, but a side without any task for its subject lacks it.
	lacking := why == whyWaits && !res.handled && !c.plans[1-side].concerns(s)
	switch cause, excused := c.mayAlsoChange(s, 1-side); {
	case (res.vague || res.maybe != "") && !lacking:
		f.Sides[side].Why = why
	case excused:
		f.Sides[side].Why, f.Sides[1-side] = why, Side{Source: cause, Why: cause.why}
	default:
		f.Sides[side].Why = ""
		if res.vague {
			f.Sides[side].Value = "a task that " + why
		}
		c.Differences = append(c.Differences, f)
		return
	}
	c.unmatched(f)
}

func (c *comparison) unmatched(f Finding) {
	c.Unknown = append(c.Unknown, f)
	c.Unmatched++
}

// concerns reports whether the side has any task for a subject, even one that is in sync.
func (p *plan) concerns(s subject) bool {
	return p.named[s] || p.resources[s] != nil || slices.ContainsFunc(p.trees, func(tree subject) bool { return tree.holds(s) })
}

// mayAlsoChange returns a task of one side that may change a subject without naming it. A task
// that the other side has too is not such a cause, nor is one at another place in the order.
func (c *comparison) mayAlsoChange(s subject, side int) (cause Source, found bool) {
	p, other := c.plans[side], c.plans[1-side]
	for _, task := range p.blind {
		mayNotify := other.resources[s].handled
		if len(p.blindNamed(task.Task)) > len(other.blindNamed(task.Task)) && (mayNotify || c.inPlace(s, 1-side, task.time)) {
			return task, true
		}
	}
	for _, own := range slices.SortedFunc(maps.Keys(p.resources), compareSubjects) {
		res := p.resources[own]
		cause = res.Source
		_, whole := res.attributes["type"]
		inPlace := func() bool {
			return slices.ContainsFunc(p.history, func(m moment) bool { return m.subject == own && c.inPlace(s, 1-side, m.time) })
		}
		switch {
		case own.holds(s) && res.vague && slices.Contains(p.trees, own):
		case s.holds(own) && res.vague && other.resources[own] != nil && !other.resources[own].vague: // it may create its parents
		case other.resources[own] != nil:
			continue
		case (own.holds(s) || s.holds(own)) && (res.vague || !whole):
		case s.kind == handlerKind && res.vague: // it may notify that
		case (own.kind == taskKind || s.kind == taskKind) && s.kind != handlerKind && own.kind != handlerKind &&
			!maps.Equal(res.dialects(), other.resources[s].dialects()) && inPlace():
		default:
			continue
		}
		cause.why = cmp.Or(cause.why, "may do the same in other terms")
		return cause, true
	}
	return Source{}, false
}

func (res *resource) dialects() map[string]bool {
	all := map[string]bool{}
	for _, a := range res.attributes {
		all[a.dialect] = true
	}
	return all
}

// unsteadyTasks lists the tasks that only one side has, and that may have work to do after all.
func (c *comparison) unsteadyTasks() {
	for side, p := range c.plans {
		for _, s := range slices.SortedFunc(maps.Keys(p.unsteady), compareSubjects) {
			if p.resources[s] == nil && !c.plans[1-side].concerns(s) {
				var resources [2]*resource
				resources[side] = p.unsteady[s]
				f := finding(s, "", resources)
				f.Sides[side].Why = whyUnsure
				c.unmatched(f)
			}
		}
	}
}

// blindNamed returns the blind tasks with a title.
func (p *plan) blindNamed(title string) []Source {
	return slices.DeleteFunc(slices.Clone(p.blind), func(s Source) bool { return s.Task != title })
}

// blindTasks lists the tasks of which it is not even known what they concern. Those with the same
// title are paired in order.
func (c *comparison) blindTasks() {
	listed := map[string]bool{}
	for _, f := range c.Unknown {
		listed[f.Name] = listed[f.Name] || f.Kind == handlerKind
	}
	for _, task := range slices.Concat(c.plans[0].blind, c.plans[1].blind) {
		if listed[task.Task] {
			continue
		}
		listed[task.Task] = true
		named := [2][]Source{c.plans[0].blindNamed(task.Task), c.plans[1].blindNamed(task.Task)}
		for n := range max(len(named[0]), len(named[1])) {
			f := Finding{Kind: taskKind, Name: task.Task}
			for side, all := range named {
				if n < len(all) {
					f.Sides[side] = Side{Source: all[n], Why: all[n].why}
				} else {
					c.Unmatched++
				}
			}
			c.Unknown = append(c.Unknown, f)
		}
	}
}
