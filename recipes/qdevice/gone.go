package qdevice

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Gone is the role of a node without a quorum device. It stops the daemon and
// deletes its certificates, but keeps the package. Put it before a
// [corosync.Member] without a Device.
type Gone struct {
	Unless sh.Script // optional condition under which quorum may be lost, such as [corosync.Maintenance].Passive
}

// On refuses to continue while quorum depends on the device's vote, as when a node
// is down.
func (g Gone) On(h *recipes.Host) error {
	h.Do(dispensable(g), off{systemd.Off(deviceUnit)}, retire(deviceConfig))
	return nil
}

// Left is the role of a removed node. Put it after pacemaker's, which stops the
// resources that need the vote, and before corosync's, because the daemon's unit
// would start corosync again.
type Left struct{}

// On stops the daemon, and removes the certificate that the arbiter would take.
func (Left) On(h *recipes.Host) error {
	h.Do(off{systemd.Off(deviceUnit)}, retire(deviceConfig))
	return nil
}

// off is a stopped unit that no task here installs, so its absence is final.
type off struct{ systemd.Unit }

var (
	_ tasks.Task    = off{}
	_ tasks.Sampler = off{}
)

// Plan delegates to the wrapped task.
func (o off) Plan(got string) (tasks.Change, error) {
	c, err := o.Unit.Plan(got)
	c.Tentative = ""
	return c, err
}

// Sample delegates to the wrapped task.
func (o off) Sample() (before, after string) { return o.Unit.Sample() }
