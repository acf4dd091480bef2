package identity

import (
	"slices"
)

// Difference is a step that its line has built with other values before.
type Difference struct {
	Step
	OnlyTime bool

	values map[string]bool // that are new
}

// Differences compares two builds. The order of steps, and of the words within one, does not count.
func Differences(then, now []Step) (all []Difference) {
	type origin struct{ host, line string }
	gone := map[origin][]Step{}
	for _, s := range without(then, now) {
		at := origin{s.Host, s.Line}
		gone[at] = append(gone[at], s)
	}
	for _, s := range without(now, then) {
		earlier := gone[origin{s.Host, s.Line}]
		if len(earlier) == 0 {
			continue
		}
		d := differenceOf(s, closest(s, earlier))
		if len(d.values) > 0 {
			all = append(all, d)
		}
	}
	return all
}

// closest returns the step that is most like s, and prefers one with its title.
func closest(s Step, candidates []Step) Step {
	namesakes := slices.DeleteFunc(slices.Clone(candidates), func(c Step) bool { return c.Title != s.Title })
	if len(namesakes) > 0 {
		candidates = namesakes
	}
	var contents []Content
	for _, c := range candidates {
		contents = append(contents, c.Content)
	}
	return candidates[s.Closest(contents, 0)]
}

func differenceOf(now, then Step) Difference {
	d := Difference{Step: now, OnlyTime: now.Timeless().Sum() == then.Timeless().Sum(), values: map[string]bool{}}
	for _, v := range now.values() {
		d.values[v] = true
	}
	for _, v := range then.values() {
		delete(d.values, v)
	}
	return d
}

// without returns the steps that the others lack.
func without(steps, others []Step) []Step {
	has := map[[2]string]bool{}
	for _, s := range others {
		has[[2]string{s.Host, s.Sum()}] = true
	}
	return slices.DeleteFunc(slices.Clone(steps), func(s Step) bool { return has[[2]string{s.Host, s.Sum()}] })
}

// FirstUse finds a later step that has one of the new values of a difference.
func FirstUse(all []Difference, later []Step) (source, user Step, found bool) {
	if len(all) == 0 {
		return Step{}, Step{}, false
	}
	sources := map[string]int{}
	for i, d := range slices.Backward(all) {
		for v := range d.values {
			sources[v] = i
		}
	}
	for _, s := range later {
		values := s.values()
		if s.Hidden != nil {
			values = s.Hidden().values()
		}
		for _, v := range values {
			if i, isNew := sources[v]; isNew {
				return all[i].Step, s, true
			}
		}
	}
	return Step{}, Step{}, false
}

// Same reports whether two builds have exactly the same steps, in any order.
func Same(a, b []Step) bool { return len(a) == len(b) && len(without(a, b)) == 0 }
