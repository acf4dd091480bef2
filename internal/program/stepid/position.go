package stepid

import (
	"maps"
	"slices"
)

// Swapped returns the positions of a list that have lost a value to another position. That sets a loop over a
// map apart from random values, which just disappear.
func Swapped(then, now []Content) (positions []int) {
	changes := make([]bag, min(len(then), len(now)))
	gained := map[string]bool{}
	for i := range changes {
		if slices.Equal(then[i].Texts, now[i].Texts) {
			continue
		}
		before, after := then[i].Timeless(), now[i].Timeless()
		changes[i] = bagOf(after)
		changes[i][after.Sum()]++ // two items may have the same words
		changes[i][before.Sum()]--
		for _, v := range before.values() {
			changes[i][v]--
		}
		for v, n := range changes[i] {
			gained[v] = gained[v] || n > 0
		}
	}
	for i, change := range changes {
		for v, n := range change {
			if n < 0 && gained[v] {
				positions = append(positions, i)
				break
			}
		}
	}
	return positions
}

// ByHost groups steps, and keeps their order.
func ByHost(steps []Step) map[string][]Step {
	all := map[string][]Step{}
	for _, s := range steps {
		all[s.Host] = append(all[s.Host], s)
	}
	return all
}

// InPlace reports whether the steps whose results are used are where they were, among the same work.
func InPlace(then, now []Step) bool {
	return maps.EqualFunc(ByHost(then), ByHost(now), func(then, now []Step) bool {
		used := map[string]bool{}
		for _, s := range now {
			used[s.Name] = s.Used
		}
		oldNames, before := cutAt(then, used)
		names, after := cutAt(now, used)
		return slices.Equal(oldNames, names) && Swapped(before, after) == nil
	})
}

// cutAt returns the content of each of the named steps, and of the work around them.
func cutAt(steps []Step, named map[string]bool) (names []string, parts []Content) {
	var between Content
	for _, s := range steps {
		if named[s.Name] {
			names = append(names, s.Name)
			parts = append(parts, between, s.Content)
			between = Content{}
		} else {
			between.Texts = append(between.Texts, s.Texts...)
		}
	}
	return names, append(parts, between)
}

// Mistaken finds a step whose result is used, and that has taken the place of an identical one. Only the
// steps that it follows, or that follow from it, can show that.
func Mistaken(then, now []Step) (Step, bool) {
	oldTies, ties := tiesOf(then), tiesOf(now)
	for host, steps := range ByHost(now) {
		var before, after []Content
		for _, s := range steps {
			before = append(before, Content{Texts: oldTies[[2]string{host, s.Name}]})
			after = append(after, Content{Texts: ties[[2]string{host, s.Name}]})
		}
		for _, i := range Swapped(before, after) {
			isTwin := func(s Step) bool { return s.Name != steps[i].Name && slices.Equal(s.Texts, steps[i].Texts) }
			if steps[i].Used && slices.ContainsFunc(steps, isTwin) {
				return steps[i], true
			}
		}
	}
	return Step{}, false
}

// tiesOf returns the texts of those steps, by host and name.
func tiesOf(steps []Step) map[[2]string][]string {
	own, ties := map[[2]string][]string{}, map[[2]string][]string{}
	for _, s := range steps {
		key := [2]string{s.Host, s.Name}
		own[key] = s.Texts
		for _, name := range s.Follows {
			source := [2]string{s.Host, name}
			ties[source] = append(ties[source], s.Texts...)
			if s.Name != "" {
				ties[key] = append(ties[key], own[source]...)
			}
		}
	}
	return ties
}

// Loop watches the builds of a recipe that asks for a result in each turn of a loop. A build shows only the
// first turns, so an item of a map looks like a random value, until it is seen again.
type Loop struct {
	seen   map[use]bool
	builds int
	novel  int // the builds that have had a new value
}

// Add takes all steps of a build.
func (l *Loop) Add(steps []Step) {
	if l.seen == nil {
		l.seen = map[use]bool{}
	}
	known := len(l.seen)
	maps.Copy(l.seen, itemUsesOf(steps))
	l.builds++
	if len(l.seen) > known {
		l.novel++
	}
}

// Varies reports whether the builds have had different values.
func (l *Loop) Varies() bool { return l.novel > 1 }

// WouldHaveRepeated reports whether the builds are enough to take a value that none has had for a random one. While
// they repeat each other's values, that takes ten builds for each item that a map may have.
func (l *Loop) WouldHaveRepeated() bool {
	const enough = 100
	return l.novel >= enough || l.builds >= max(enough, 10*l.novel)
}

// Lost reports whether the lines that the rest has too have lost a value, and whether some build has had it.
func (l *Loop) Lost(then, now, rest []Step) (lost, seen bool) {
	goesOn := map[origin]bool{}
	for _, s := range rest {
		goesOn[s.origin()] = true
	}
	kept := itemUsesOf(now)
	for u := range itemUsesOf(then) {
		if goesOn[u.origin] && !kept[u] {
			lost = true
			seen = seen || l.seen[u]
		}
	}
	return lost, seen
}

// itemUsesOf also has all words of a step together, since an item such as "api" has no word that "api-v2" lacks.
func itemUsesOf(steps []Step) map[use]bool {
	uses := usesOf(timelessSteps(steps))
	for _, s := range steps {
		uses[use{s.origin(), SumOfSet(s.shape().values())}] = true
	}
	return uses
}

func timelessSteps(steps []Step) []Step {
	steps = slices.Clone(steps)
	for i, s := range steps {
		steps[i].Content = s.Timeless()
	}
	return steps
}
