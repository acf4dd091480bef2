package cron

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// Effects implements [tasks.Declarer].
func (j Job) Effects(got string) tasks.Effects {
	if got == busybox {
		return effect.Manages(tasks.Path.Of(j.path()))
	}
	return part.Effects(j.file(), got)
}
