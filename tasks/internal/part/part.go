// Package part builds a task from others, and passes on their effects.
package part

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Effects returns the effects of a part whose probe is the whole task's.
func Effects(part tasks.Task, got string) tasks.Effects {
	e, _ := effect.Of(part, got)
	return e
}

// AfterLine returns the effects of a part whose probe's output follows one other line.
func AfterLine(part tasks.Task, got string) tasks.Effects {
	_, rest, _ := strings.Cut(got, "\n")
	return effect.Section(strings.TrimSuffix(got, rest), Effects(part, rest))
}

// Managing adds resources that the task reads and alters, apart from those of its part.
func Managing(e tasks.Effects, resources []tasks.Resource) tasks.Effects {
	e.Reads, e.Alters = append(e.Reads, resources...), append(e.Alters, resources...)
	return e
}
