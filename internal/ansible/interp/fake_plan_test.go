package interp_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/recipes"
)

// savedPlan is what the interpreter contributes to one.
type savedPlan struct {
	result
	inputs   *planinput.Inputs
	snapshot *planinput.Snapshot
	values   map[string][]byte
}

var errStale = errors.New("the plan is out of date")

// pinned makes a plan.
func (l *lab) pinned(rs ...recipes.Recipe) savedPlan {
	l.Helper()
	l.book = &planinput.Book{}
	defer func() { l.book = nil }()
	l.book.Values().Record()
	in := l.inputsOf(rs)
	return savedPlan{l.result, in, in.Snapshot(true, func(string, string) bool { return false }), l.book.Values().Recorded(false)}
}

func (l *lab) inputsOf(rs []recipes.Recipe) *planinput.Inputs {
	l.Helper()
	l.book.Open(false)
	l.check(rs...)
	in := &planinput.Inputs{}
	for _, source := range l.book.Close() {
		source.Pin(in)
	}
	return in
}

func differences(then, now *planinput.Inputs) map[string]string {
	digests := func(in *planinput.Inputs) map[string]string {
		all := map[string]string{}
		for name, sum := range in.All {
			all[name] = name + sum
		}
		return all
	}
	return planinput.Differences(digests(then), digests(now))
}

// applyPlan compares the plan's inputs, and then runs with its guard and its values.
func (l *lab) applyPlan(made savedPlan, rs ...recipes.Recipe) error {
	l.Helper()
	l.book = &planinput.Book{}
	defer func() { l.book = nil }()
	l.book.Values().Replay(made.values)
	in := l.inputsOf(rs)
	if changed := differences(made.inputs, in); len(changed) > 0 {
		return fmt.Errorf("%w before its run: %s", errStale, strings.Join(slices.Sorted(maps.Keys(changed)), "; "))
	}
	guard := &planinput.Guard{Snapshot: made.snapshot, Surprised: func(s planinput.Surprise) error { return fmt.Errorf("%w: %s", errStale, s.Input) }}
	deferred := differences(made.inputs.Deferred(), in.Deferred())
	maps.Copy(deferred, differences(made.inputs.Logins(), in.Logins()))
	guard.Compared(in, deferred)
	l.book.Apply(planinput.Applied{Guard: guard})
	_, err := l.try(applies, rs...)
	return err
}

// refuses expects that these inputs make a plan out of date before its run.
func (l *lab) refuses(inputs string, made savedPlan, rs ...recipes.Recipe) {
	l.Helper()
	l.expect(fmt.Sprint(l.applyPlan(made, rs...)), fmt.Sprint(errStale, " before its run: ", inputs))
}
