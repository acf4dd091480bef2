package interp_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
)

// The host record then lists the command, so that an undo names it.
func TestConditionMayReadAResultOfAnotherWorker(t *testing.T) {
	l := newLab(t, "a", "b")
	site := l.tasks(`{ping: , register: r},
  {name: own, command: "true", when: r.diff is undefined},
  {name: theirs, command: "true", when: hostvars.b.r.diff is undefined}`)
	isMarked := func(task string) bool {
		return slices.Contains(l.step(task).Ordering().DependsOn, program.Dependency{OtherWorker: true})
	}
	l.apply(site)
	if isMarked("theirs") {
		t.Error("a command is marked in a run without workers")
	}
	l.workers = &workers{}
	l.apply(site)
	if isMarked("own") || !isMarked("theirs") {
		t.Errorf("marked: own %t, theirs %t", isMarked("own"), isMarked("theirs"))
	}
}
