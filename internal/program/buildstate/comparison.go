package buildstate

import (
	"fmt"
	"slices"
)

// Difference is a line whose work depends on earlier builds.
type Difference struct {
	Line
	Symptom Symptom
	Certain bool // the hosts would get a wrong result
}

// Symptom is how a line's work differs, as the predicate of a sentence.
type Symptom string

// The symptoms.
const (
	Grows   Symptom = "gets more tasks or values with each call of Build"
	Shrinks Symptom = "is missing or incomplete after the first call of Build"
	Counts  Symptom = "has a value that counts the calls of Build"

	SeemsToCount Symptom = "has a number that seems to count the calls of Build"
)

// String describes it, with a hint.
func (d Difference) String() string {
	if d.BuiltIn || d.Place == "" {
		return fmt.Sprintf("%s %s; %s", d.Title, d.Symptom, Hint)
	}
	return fmt.Sprintf("%s: the work of this line, such as %s, %s; %s", d.Place, d.Title, d.Symptom, Hint)
}

// Hint says how to fix such a recipe.
const Hint = "Build runs several times, so keep its state in local variables"

// Comparison has two builds with the same facts and results.
type Comparison struct {
	First, Second Tally

	// MayBeEdited says that the recipe or its files may have changed in between, so work may be gone on purpose.
	MayBeEdited bool

	// Unfinished says that the builds lack a fact or a result. In a loop over a map, each may then have stopped
	// at another item, so any difference may be chance.
	Unfinished bool

	// Strict reports whether any difference fails the run; nil means no. Only then is a counter confirmed, since
	// further builds would change the numbers that the hosts get.
	Strict func() bool

	Build func() (Tally, error) // makes one more
}

// Difference returns the worst, or nil. It builds only if it has to confirm one, since each build adds to the state.
func (c Comparison) Difference() (*Difference, error) {
	found, err := c.gainOrLoss()
	if found != nil || err != nil {
		return found, err
	}
	return c.counter()
}

func (c Comparison) gainOrLoss() (*Difference, error) {
	if changeOf(c.First.total(), c.Second.total()).isNone() { // in another order, a task that two lines add is from the other
		return nil, nil
	}
	var harmful, grown, lost []Line
	for _, now := range c.Second {
		then := c.First.find(now)
		switch change := changeOf(then, now); {
		case !change.onlyGains():
		case now.isHarmedBy(change):
			harmful = append(harmful, now)
		case then.Steps > 0 && !c.MayBeEdited:
			grown = append(grown, now)
		}
	}
	for _, then := range c.First {
		if changeOf(then, c.Second.find(then)).isLoss() {
			lost = append(lost, then)
		}
	}
	if c.Unfinished {
		harmful, grown = append(harmful, grown...), nil
	}
	found, err := c.confirmGrowth(harmful)
	switch {
	case found != nil || err != nil:
		return found, err
	case len(lost) > 0:
		return c.confirmLoss(lost)
	case len(grown) > 0:
		return &Difference{Line: grown[0], Symptom: Grows}, nil
	}
	return nil, nil
}

// follow returns the suspects whose trend goes on in some further builds, and the last two builds.
func (c Comparison) follow(suspects []Line, builds int, goesOn func(then, now Line) bool) (left []Line, before, last Tally, err error) {
	last = c.Second
	for i := 0; i < builds && len(suspects) > 0; i++ {
		before = last
		last, err = c.Build()
		if err != nil {
			return nil, nil, nil, err
		}
		suspects = slices.DeleteFunc(suspects, func(l Line) bool { return !goesOn(before.find(l), last.find(l)) })
	}
	return suspects, before, last, nil
}

// confirmGrowth builds only a few times, since a list may double each time.
func (c Comparison) confirmGrowth(suspects []Line) (*Difference, error) {
	builds := 3
	if c.Unfinished {
		builds = 6 // eight items of a map come in the order of their sizes once in 40,000 times at most
	}
	left, before, last, err := c.follow(suspects, builds, func(then, now Line) bool { return changeOf(then, now).onlyGains() })
	if len(left) == 0 {
		return nil, err
	}
	l := left[0]
	gain := changeOf(before.find(l), last.find(l))
	repeats := gain.steps > 0 || !gain.hasNewWords
	return &Difference{Line: l, Symptom: Grows, Certain: repeats && l.isHarmedBy(gain)}, nil
}

// confirmLoss expects all later builds to be like the second.
func (c Comparison) confirmLoss(suspects []Line) (*Difference, error) {
	hasOtherWork := slices.ContainsFunc(c.Second, func(l Line) bool { return l.Steps > c.First.find(l).Steps })
	certain := !c.MayBeEdited && !hasOtherWork
	tries := 5
	if certain || c.Unfinished {
		tries = 100 // a map of two keys keeps its usual order for that long once in 600,000 times
	}
	for i := 0; i < tries && len(suspects) > 0; i++ {
		next, err := c.Build()
		if err != nil {
			return nil, err
		}
		suspects = slices.DeleteFunc(suspects, func(l Line) bool { return !changeOf(c.Second.find(l), next.find(l)).isNone() })
	}
	if len(suspects) == 0 {
		return nil, nil
	}
	return &Difference{Line: suspects[0], Symptom: Shrinks, Certain: certain}, nil
}
