package program

import "time"

// Timeline has the times at which a build has started, and has added its stages.
type Timeline struct {
	started time.Time
	added   map[string][]time.Time // by the name of the stage
}

func newTimeline() Timeline { return Timeline{time.Now(), map[string][]time.Time{}} }

// Add records that the build has just added a stage.
func (t Timeline) Add(stage string) { t.added[stage] = append(t.added[stage], time.Now()) }

// Precedes reports whether a time lies within the build, and before it has added a stage. Number counts the stages
// of that name, from 1.
func (t Timeline) Precedes(at time.Time, stage string, number int) bool {
	added := t.added[stage]
	return number <= len(added) && !at.Before(t.started) && at.Before(added[number-1])
}
