// Package filetree gives hrun the shortcuts for a large [file.Tree].
//
// They hold only if the tree's own steps run, and all of them. A task that wraps a tree may drop, alter or
// add some, or have another probe, so it gets none. The exception is hrun's own, which only sets variables.
package filetree

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// model is the [effect.Model] of a tree.
type model interface {
	PlanInBatches(got string) (tasks.Change, error)
	Disposable() file.Tree
}

func modelOf(tree tasks.Task) model {
	m, _ := effect.ModelOf(tree.(tasks.Declarer).Effects(""))
	return m.(model)
}

// Plan plans any task, for a caller that runs all the steps in order. If the task is a tree, the script of
// one step may also create the new entries of later ones.
func Plan(t tasks.Task, got string) (tasks.Change, error) {
	if !isBare(t) {
		return t.Plan(got)
	}
	return modelOf(t).PlanInBatches(got)
}

// Disposable returns the tree with the trait [effect.Disposable].
func Disposable(tree file.Tree) file.Tree { return modelOf(tree).Disposable() }

// exporting is a task that gives another one an environment.
type exporting interface {
	Inner() tasks.Task
	Exports() sh.Script
}

// Is reports whether a task has the probe and the steps of a tree.
func Is(t tasks.Task) bool {
	if outer, wraps := t.(exporting); wraps {
		return Is(outer.Inner())
	}
	return isBare(t)
}

func isBare(t tasks.Task) bool {
	switch t.(type) {
	case file.Tree, *file.Tree:
		return true
	}
	return false
}
