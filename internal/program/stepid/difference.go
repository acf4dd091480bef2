package stepid

import "slices"

// origin is a line of a recipe on one host.
type origin struct{ host, line string }

func (s Step) origin() origin { return origin{s.Host, s.Line} }

// difference is a step that its line has built with other values before.
type difference struct {
	Step
	added []string // the values that are new
}

// differences compares two builds. The order of steps, and of the words within one, does not count.
func differences(then, now []Step) (all []difference) {
	holders := map[use][]bag{} // the values of the steps that are gone, by each of them
	for _, s := range without(then, now) {
		values := bagOf(s.Content)
		for v := range values {
			holders[use{s.origin(), v}] = append(holders[use{s.origin(), v}], values)
		}
	}
	for _, s := range without(now, then) {
		values := s.values()
		var closest []bag // those that have the rarest of its values
		for _, v := range values {
			if found := holders[use{s.origin(), v}]; found != nil && (closest == nil || len(found) < len(closest)) {
				closest = found
			}
		}
		values = slices.DeleteFunc(values, func(v string) bool { return closest == nil || closest[0][v] > 0 })
		if len(values) > 0 {
			all = append(all, difference{s, values})
		}
	}
	return all
}

// use is a value in the steps of one origin.
type use struct {
	origin
	value string
}

func usesOf(steps []Step) map[use]bool {
	all := map[use]bool{}
	for _, s := range steps {
		for _, v := range s.values() {
			all[use{s.origin(), v}] = true
		}
	}
	return all
}

// bag counts values.
type bag map[string]int

func bagOf(c Content) bag {
	b := bag{}
	for _, v := range c.values() {
		b[v]++
	}
	return b
}

// without returns the steps that the others lack.
func without(steps, others []Step) []Step { return withoutBy(steps, others, Content.Sum) }

func withoutBy(steps, others []Step, sum func(Content) string) []Step {
	has := map[[2]string]bool{}
	for _, s := range others {
		has[[2]string{s.Host, sum(s.Content)}] = true
	}
	return slices.DeleteFunc(slices.Clone(steps), func(s Step) bool { return has[[2]string{s.Host, sum(s.Content)}] })
}

// Same reports whether two builds have exactly the same steps, in any order.
func Same(a, b []Step) bool { return len(a) == len(b) && len(without(a, b)) == 0 }

// SameShape is like [Same], but ignores times and long random values, which no build will repeat.
func SameShape(a, b []Step) bool {
	return len(withoutBy(a, b, func(c Content) string { return c.shape().Sum() })) == 0
}

// SameButForTimes is like [SameShape], but random values count.
func SameButForTimes(a, b []Step) bool {
	return len(withoutBy(a, b, func(c Content) string { return c.Timeless().Sum() })) == 0
}

// SumOfSteps is equal for the same steps, in any order, and with any times and long random values.
func SumOfSteps(steps []Step) string {
	var sums []string
	for _, s := range steps {
		sums = append(sums, s.Host+s.shape().Sum())
	}
	return SumOfSet(sums)
}
