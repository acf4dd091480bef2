package program

import (
	"slices"
	"time"
)

// Timeline has the times at which a build has started, and has added its stages.
type Timeline struct {
	started time.Time
	added   map[string][]time.Time // by the name of the stage
}

func newTimeline() Timeline { return Timeline{time.Now(), map[string][]time.Time{}} }

// Add records that the build has just added a stage.
func (t Timeline) Add(stage string) { t.added[stage] = append(t.added[stage], time.Now()) }

// AddEarlier records a stage that precedes all others, and that another build has added.
func (t Timeline) AddEarlier(stage string) {
	t.added[stage] = slices.Insert(t.added[stage], 0, t.started)
}

// Precedes reports whether a time lies within the build, and before it has added a stage. Number counts the stages
// of that name, from 1.
func (t Timeline) Precedes(at time.Time, stage string, number int) bool {
	added := t.added[stage]
	return number <= len(added) && !at.Before(t.started) && at.Before(added[number-1])
}
