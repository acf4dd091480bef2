package ship

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// enable returns the task that makes the service start at boot.
func (r rollout) enable() tasks.Task {
	unit := systemd.Unit{Name: r.unitName(), Boot: systemd.Enabled}
	if len(r.found.healthy) == 0 {
		return firstUnit{unit}
	}
	return unit
}

// firstUnit lets a check show that a first release is enabled. A [systemd.Unit] waits for its file, since it
// cannot know that the file has an [Install] section.
type firstUnit struct{ Unit systemd.Unit }

func (u firstUnit) String() string                        { return u.Unit.String() }
func (u firstUnit) Probe() sh.Script                      { return u.Unit.Probe() }
func (u firstUnit) Sample() (before, after string)        { return u.Unit.Sample() }
func (u firstUnit) Plan(got string) (tasks.Change, error) { return u.Unit.Plan(got) }

func (u firstUnit) Effects(got string) tasks.Effects { return effect.WithModel(u.Unit.Effects(got), u) }

// Predict returns the properties that the unit has once systemd has read its file.
func (firstUnit) Predict(got string, _ effect.State) (string, error) {
	return strings.NewReplacer(
		"LoadState=not-found\n", "LoadState=loaded\n",
		"UnitFileState=\n", "UnitFileState=disabled\n",
		"NeedDaemonReload=yes\n", "NeedDaemonReload=no\n",
	).Replace(got), nil
}

func (firstUnit) Apply(string, effect.State) error { return effect.ErrUnpredictable }
