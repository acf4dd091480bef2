package stepid

import (
	"maps"
	"slices"
	"time"
)

// Trial is a build in which the stages that have run come out differently. That matters only if the
// remaining stages take one of the new values from them, which a series of such builds shows.
type Trial struct {
	changed []difference
	rest    []Step
	values  map[string]bool // of all its steps, with their tokens and texts
}

// NewTrial takes the steps that have run, the same as they are built now, and the remaining ones.
func NewTrial(then, now, rest []Step) Trial {
	t := Trial{changed: differences(then, now), values: map[string]bool{}}
	for _, s := range rest {
		if s.Hidden != nil {
			s.Content = s.Hidden()
			s.Opaque = len(s.Texts) == 0 || s.Partial
		}
		t.rest = append(t.rest, s)
	}
	for _, s := range slices.Concat(now, t.rest) {
		for _, v := range slices.Concat(s.values(), s.tokens(), s.Texts) {
			t.values[v] = true
		}
	}
	return t
}

// Opaque returns the remaining steps that may have a new value, but do not show their content.
func (t Trial) Opaque() []Step {
	return slices.DeleteFunc(slices.Clone(t.rest), func(s Step) bool { return !s.Opaque || t.changed == nil })
}

// SameRest reports whether the remaining steps are known to be the same in both trials.
func (t Trial) SameRest(other Trial) bool {
	return Same(t.rest, other.rest) && !slices.ContainsFunc(t.rest, func(s Step) bool { return s.Opaque })
}

// Link is a step that has run with other values, and a remaining one that has the new ones.
type Link struct{ Source, User Step }

// Tick returns how often the times in the remaining steps change, or 0 unless both parts have times.
func (t Trial) Tick() (tick time.Duration) {
	if t.clockReader() < 0 {
		return 0
	}
	for u := range usesOf(t.rest) {
		own := tickOf(u.value)
		isNew := func(d difference) bool { return slices.Contains(d.added, u.value) } // in any time zone
		if own < time.Minute || hasPresentHour(u.value) || slices.ContainsFunc(t.changed, isNew) {
			tick = max(tick, own)
		}
	}
	return tick
}

func (t Trial) clockReader() int {
	return slices.IndexFunc(t.changed, func(d difference) bool { return slices.ContainsFunc(d.added, isPresent) })
}

// SharedTime finds a time, in any format, that was read before the remaining stages were added. The
// trial has paused before those until the clock ticked, and the other two come just before and after it.
func (t Trial) SharedTime(before, after Trial, tick time.Duration) *Link {
	source := t.clockReader()
	isEarly := func(v string) bool { return before.values[v] && !after.values[v] && isPresent(v) && tickOf(v) <= tick }
	user := slices.IndexFunc(t.rest, func(s Step) bool { return slices.ContainsFunc(s.values(), isEarly) })
	if source < 0 || user < 0 {
		return nil
	}
	return &Link{t.changed[source].Step, t.rest[user]}
}

// SharedRandom finds a long value in both parts that the next trial lacks, or something that is made from it.
func (t Trial) SharedRandom(next Trial) *Link {
	isFresh := func(v string) bool { return !next.values[v] }
	var made derivatives
	for _, d := range t.changed {
		made.add(&d, isFresh)
	}
	for _, s := range without(t.rest, next.rest) {
		source := made.sourceOf(s.Content)
		if source != nil {
			return &Link{source.Step, s}
		}
	}
	return nil
}

// SharedAlways finds a line whose new values another line has in every trial. In a single one, short
// values may be equal by chance.
func SharedAlways(trials []Trial) *Link {
	sources := map[string][]Step{} // by line: its first difference in each trial
	users := map[string]map[origin]Step{}
	for _, t := range trials {
		holders := map[string][]*Step{}
		for i, s := range t.rest {
			for v := range bagOf(s.Content) {
				holders[v] = append(holders[v], &t.rest[i])
			}
		}
		done := map[string]bool{}
		for _, d := range t.changed {
			if done[d.Line] {
				continue
			}
			done[d.Line] = true
			left := map[origin]Step{}
			for _, v := range d.added {
				for _, s := range holders[v] {
					if _, always := users[d.Line][s.origin()]; always || users[d.Line] == nil {
						left[s.origin()] = *s
					}
				}
			}
			users[d.Line] = left
			sources[d.Line] = append(sources[d.Line], d.Step)
		}
	}
	varies := map[origin]bool{}
	for _, s := range Varying(trials) {
		varies[s.origin()] = true
	}
	for _, line := range slices.Sorted(maps.Keys(users)) {
		all := sources[line]
		// A value from a file or the date stays. If the remaining stages repeat the step, they bring it up to date.
		stays := len(without(all, all[:1])) == 0 && len(without(all, trials[0].rest)) > 0
		for at, user := range users[line] {
			if 2*len(all) > len(trials) && (stays || varies[at]) {
				return &Link{all[0], user}
			}
		}
	}
	return nil
}

// Varying returns the remaining steps that do not have the same words in all trials.
func Varying(trials []Trial) (all []Step) {
	for _, t := range trials[1:] {
		all = append(all, withoutBy(t.rest, trials[0].rest, func(c Content) string { return SumOfSet(c.words()) })...)
	}
	return all
}
