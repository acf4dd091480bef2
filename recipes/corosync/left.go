package corosync

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Left is the role of a removed node. It stops corosync and deletes its
// configuration and key, so that the node cannot rejoin.
type Left struct{}

// On stops corosync, which leaves the cluster properly.
func (Left) On(h *recipes.Host) error {
	h.Do(systemd.Unit{Name: "corosync", Boot: systemd.Disabled, State: systemd.Stopped})
	h.Do(file.Absent{Path: confPath}, file.Absent{Path: keyPath}, file.Absent{Path: hookPath}, file.Absent{Path: recorderPath})
	return nil
}
