package apt

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/aptkey"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// download is the task that reads a key from a URL.
type download struct{ URL string }

func (d download) String() string { return "key at " + web.Public(d.URL) }

func (d download) Probe() sh.Script { return installer.Content(d.URL, true) }

func (download) Sample() (before, after string) { return aptkey.Sample, aptkey.Sample }

func (d download) Plan(got string) (tasks.Change, error) {
	_, err := installer.KeysOf(d.URL, got)
	return tasks.Change{}, err
}

func (d download) Outbound() bool { return installer.IsRemote(d.URL) }

func (download) Effects(string) effect.Effects { return effect.Effects{} }
