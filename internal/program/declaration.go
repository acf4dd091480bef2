package program

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Declaration is a task that has only effects. It stands in, for the forecast, for work that is not
// a task, or not known as one.
type Declaration struct{ Reads, Alters []effect.Resource }

func (Declaration) String() string { return "declaration" }

// Probe is empty.
func (Declaration) Probe() sh.Script { return "" }

// Plan finds nothing to do.
func (Declaration) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// Sample returns the probe's empty output.
func (Declaration) Sample() (before, after string) { return "", "" }

// Effects implements [tasks.Declarer].
func (d Declaration) Effects(string) effect.Effects {
	return effect.Effects{Reads: d.Reads, Alters: d.Alters}
}
