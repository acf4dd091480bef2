package undo

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// refusal is the only task of a host on which nothing is undone.
type refusal struct {
	Run    string
	Paths  []string // each with its reason, or one reason for all
	Advice string
}

// refusal returns false if a host is undone, given the work in its accounts. Final holds for all hosts.
func (r Recipe) refusal(final bool, first, second work) (_ refusal, refused bool) {
	paths := slices.Concat(first.refused(), second.refused())
	switch {
	case final:
		return refusal{r.Run, []string{"a recipe of this run is not to be undone, since only it can make its changes in a safe order"},
			"Nothing was undone. Instead, revert the inventory and apply the recipe again."}, true
	case paths != nil && !r.Partial: // without them, the others might make a configuration that has never worked
		return refusal{r.Run, paths, "Nothing was undone on this host. Revert the code and apply it, or undo later runs first. With --partial, " +
			"undo leaves these and reverses the other tasks. With --force, it also restores paths that have only changed, or that a condition reads."}, true
	case first.Full || second.Full:
		return refusal{r.Run, []string{"the disk of the host record has no room for copies of the files that the undo would replace or remove"},
			"Nothing was undone on this host. Free some space there."}, true
	}
	return refusal{}, false
}

// refused describes what stops the undo, unless that is partial.
func (w work) refused() (lines []string) {
	for _, remark := range w.Refused {
		latest, known := w.record.Paths[remark.Path]
		if known && latest.Run.ID != w.log.ID && strings.HasSuffix(remark.Text, " since") {
			if _, edited := w.record.Edited(latest); !edited {
				remark.Text += ", by run " + latest.Run.ID
			}
		}
		lines = append(lines, remark.Text)
	}
	return lines
}

func (r refusal) String() string { return "paths of run " + r.Run }

func (refusal) Probe() sh.Script { return ":" }

func (refusal) Sample() (before, after string) { return "", "" }

func (r refusal) Plan(string) (tasks.Change, error) {
	return tasks.Change{}, &tasks.FinalError{Err: refusedError{errors.New(strings.Join(r.Paths, "\n")), r.Advice}}
}

type refusedError struct {
	error
	advice string
}

// Hint implements [tasks.Hinter].
func (e refusedError) Hint() string { return e.advice }
