package plans

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// order is the attribute of a finding about when a subject changes.
const order = "order"

// moment is a change to a subject. Those of one task have the same time.
type moment struct {
	subject
	time  int
	state string // what a path is like afterwards
}

// tick ends a task, and notes what it has changed.
func (p *plan) tick() {
	slices.SortFunc(p.touched, compareSubjects)
	for _, s := range slices.Compact(p.touched) {
		m := moment{subject: s, time: p.clock}
		if res := p.resources[s]; res != nil && s.isPath() {
			for _, name := range slices.Sorted(maps.Keys(res.attributes)) {
				m.state += name + " " + res.attributes[name].value + "\n"
			}
		}
		p.history = append(p.history, m)
	}
	p.touched = nil
	p.clock++
}

func (s subject) isPath() bool { return s.kind == string(effect.Path) }

// moments returns when the side changes each subject that both change. Changes that follow each other
// count as one, and so do those of a path while only paths change, since nothing sees what lies between.
func (p *plan) moments(other *plan) map[subject][]moment {
	all := map[subject][]moment{}
	var previous subject
	observed := -1 // the time of the last change to something else than a path
	for _, m := range p.history {
		if m.kind == handlerKind || p.resources[m.subject] == nil || other.resources[m.subject] == nil { // a handler shows in what it does
			continue
		}
		own := all[m.subject]
		if n := len(own); n > 0 && (previous == m.subject || m.isPath() && own[n-1].time > observed) {
			own = own[:n-1]
		}
		all[m.subject], previous = append(own, m), m.subject
		if !m.isPath() {
			observed = m.time
		}
	}
	return all
}

// pair is a change that both sides make, with the time at which each does.
type pair struct {
	subject
	times [2]int
}

// compareOrder finds the fewest changes that would have to move for both sides to have one order. It
// keeps the others as landmarks.
func (c *comparison) compareOrder() {
	first, second := c.plans[0].moments(c.plans[1]), c.plans[1].moments(c.plans[0])
	var pairs []pair
	for _, s := range union(first, second, compareSubjects) {
		a, b := first[s], second[s]
		if len(a) == 0 || len(b) == 0 {
			continue
		}
		if !slices.EqualFunc(a, b, func(x, y moment) bool { return x.state == y.state }) {
			c.inBetween(s, len(a), len(b))
			a, b = a[len(a)-1:], b[len(b)-1:]
		}
		for i := range a {
			pairs = append(pairs, pair{s, [2]int{a[i].time, b[i].time}})
		}
	}
	slices.SortStableFunc(pairs, func(x, y pair) int { return slices.Compare(x.times[:], y.times[:]) })
	c.landmarks = longestInOrder(pairs)
	kept := map[pair]bool{}
	for _, p := range c.landmarks {
		kept[p] = true
	}
	for _, p := range pairs {
		if !kept[p] {
			c.moved(p)
		}
	}
}

// longestInOrder returns the most pairs, of those in the first side's order, that are in the second's too.
func longestInOrder(pairs []pair) []pair {
	var ends []int // the index of the last pair of the best sequence of each length
	before := make([]int, len(pairs))
	for i, p := range pairs {
		n := sort.Search(len(ends), func(n int) bool { return pairs[ends[n]].times[1] > p.times[1] })
		if n > 0 {
			before[i] = ends[n-1]
		}
		if n == len(ends) {
			ends = append(ends, i)
		}
		ends[n] = i
	}
	longest := make([]pair, len(ends))
	for n := len(ends) - 1; n >= 0; n-- {
		longest[n] = pairs[ends[n]]
		if n > 0 {
			ends[n-1] = before[ends[n]]
		}
	}
	return longest
}

// moved reports a change that one side makes before a landmark, and the other after it.
func (c *comparison) moved(p pair) {
	i := slices.IndexFunc(c.landmarks, func(l pair) bool {
		return cmp.Compare(p.times[0], l.times[0])*cmp.Compare(p.times[1], l.times[1]) < 0
	})
	landmark := c.landmarks[i] // or the sequence would not be the longest
	named, f := finding(landmark.subject, "", c.resources(landmark.subject)), c.orderFinding(p.subject)
	for side := range f.Sides {
		word := "after"
		if p.times[side] < landmark.times[side] {
			word = "before"
		}
		f.Sides[side].Value = strings.Join([]string{word, named.Kind, named.Name}, " ")
	}
	delete(c.same, p.subject)
	c.Differences = append(c.Differences, f)
}

// inBetween reports a subject that the sides bring to the same end in different steps, with other
// changes in between.
func (c *comparison) inBetween(s subject, steps ...int) {
	if !c.same[s] {
		return // it has a finding already
	}
	delete(c.same, s)
	f := c.orderFinding(s)
	for side, n := range steps {
		f.Sides[side].Value = "changed at once"
		if n > 1 {
			f.Sides[side].Value = "changed in steps, which other changes see"
		}
	}
	if s.isPath() || s.kind == commandKind {
		c.Differences = append(c.Differences, f)
	} else { // it is not known what each step leaves
		c.Unknown = append(c.Unknown, f)
	}
}

func (c *comparison) orderFinding(s subject) Finding {
	f := finding(s, order, c.resources(s))
	f.Sides[0].Why, f.Sides[1].Why = "", ""
	return f
}

// inPlace reports whether a task that the other side has at some time lies between the same landmarks as
// a change of one side to a subject.
func (c *comparison) inPlace(s subject, side, time int) bool {
	return slices.ContainsFunc(c.plans[side].history, func(m moment) bool {
		if m.subject != s {
			return false
		}
		from, to := -1, math.MaxInt
		for _, l := range c.landmarks {
			if l.times[side] < m.time {
				from = max(from, l.times[1-side])
			} else if l.times[side] > m.time {
				to = min(to, l.times[1-side])
			}
		}
		return from <= time && time <= to
	})
}
