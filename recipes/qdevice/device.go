package qdevice

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// Device is the role of a node that uses the arbiter. Run it in a stage after
// [corosync.Member], with the same Device: corosync must know the device before
// the daemon starts.
type Device struct {
	Cluster     string // corosync's name of the cluster
	Nodes       int    // number of nodes in the cluster
	Settings    corosync.Device
	Credentials Credentials

	// Rank orders the daemon's restarts, as in [recipes.Rolling]. Healthy must pass
	// before and after each, and should require all nodes, because a lone node stops
	// its resources without the vote. Both come from the resource manager.
	Rank    sh.Script
	Healthy []tasks.Task
}

// These files only trigger handlers. The settings in the second must change on all
// nodes together: an arbiter rejects a node with another algorithm, and two
// arbiters would each vote for their own node in a partition.
const (
	settingsPath  = deviceConfig + "/settings"
	algorithmPath = deviceConfig + "/algorithm"
)

// On installs and starts the daemon, which reads corosync's configuration only at
// startup. corosync has already applied any change by then, so the settings are
// also written to separate files, whose changes trigger the restart.
func (d Device) On(h *recipes.Host) error {
	db, err := d.Credentials.database(database{Directory: deviceDirectory, Nick: nodeNick, Trust: nodeTrust}, d.Cluster, "node "+h.Name)
	if err != nil {
		return err
	}
	settings, err := d.Settings.Section(d.Nodes)
	if err != nil {
		return err
	}
	everywhere := h.Handler(RestartDeviceEverywhere, systemd.Restart(deviceUnit))
	everywhere.Rolling = &recipes.Rolling{Name: d.Cluster + " device everywhere", Serial: recipes.Batches{recipes.Percent(100)}, Rank: "echo 0", Before: d.Healthy}
	restart := h.Handler(RestartDevice, systemd.Restart(deviceUnit))
	restart.Rolling = &recipes.Rolling{Name: d.Cluster + " device", Rank: d.Rank, Before: d.Healthy, Gate: append([]tasks.Task{Voting()}, d.Healthy...)}
	h.Do(packages.Portable("corosync-qdevice", "libnss3-tools"))
	for _, dir := range []string{deviceConfig, deviceConfig + "/net"} {
		h.Do(file.Directory{Path: dir, Mode: 0o755, Owner: "root:root"})
	}
	shared := d.Settings.Algorithm(d.Nodes) + " " + d.Settings.Address.String() + "\n"
	all := "# Written by hrun: what corosync-qdevice was last started with. A change of it restarts the daemon.\n" + settings + "\n"
	h.DoThen(current{What: "arbiter and algorithm", Settings: d.sharedSettings(), Path: algorithmPath, Body: shared, Handler: everywhere.Name}, everywhere)
	h.DoThen(current{What: "other settings", Settings: d.ownSettings(), Path: settingsPath, Body: all, Handler: restart.Name}, restart)
	h.DoThen(db, restart)
	h.DoThen(file.Content{Path: algorithmPath, Mode: 0o600, Owner: "root:root", Body: shared}, everywhere)
	h.DoThen(file.Content{Path: settingsPath, Mode: 0o600, Owner: "root:root", Body: all}, restart)
	h.Do(systemd.Running(deviceUnit))
	return nil
}

// Voted is a role that waits for the arbiter's vote. Run it in a stage after
// [Device], once any restarts are done.
type Voted struct{}

// On waits for the vote.
func (Voted) On(h *recipes.Host) error {
	h.Do(Voting())
	return nil
}

// Voting waits until the node has the arbiter's vote on its side.
func Voting() wait.Until {
	return wait.Until{Name: "the arbiter votes", Holds: voting}
}

// VotingIfRunning is like [Voting], but does not wait if the daemon is not
// running, as before its installation.
func VotingIfRunning() wait.Until {
	return wait.Until{
		Name: "the arbiter votes, if it is asked",
		Holds: `state=$(systemctl show --value -p ActiveState ` + deviceUnit + `) || exit
[ "$state" != inactive ] || exit 0
` + voting,
	}
}
