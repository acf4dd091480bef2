package pacemaker

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Stopped is the role of a node on which pacemaker is stopped and disabled.
type Stopped struct{}

// On stops pacemaker, which first moves its managed resources away.
func (Stopped) On(h *recipes.Host) error {
	h.Do(stopped())
	return nil
}

func stopped() systemd.Unit {
	return systemd.Unit{Name: "pacemaker", Boot: systemd.Disabled, State: systemd.Stopped}
}

// Left is the role of a removed node. Put it, or [Stopped], before the role
// that stops corosync.
type Left struct{}

// On stops pacemaker, which first moves its resources away, and deletes its copy
// of the configuration. A copy with a higher version would overwrite the cluster's
// if the host rejoined.
func (Left) On(h *recipes.Host) error {
	h.Do(stopped(), erased{Path: "/var/lib/pacemaker/cib"})
	return nil
}

// erased ensures that a directory is empty or absent.
type erased struct{ Path string }

var _ tasks.Task = erased{}

func (e erased) String() string { return "no copy of the cluster's configuration" }

// Probe prints the names of the files.
func (e erased) Probe() sh.Script {
	path := sh.Word(e.Path)
	return `if [ -d ` + path + ` ]; then ls -A ` + path + `; fi`
}

// Plan removes all of them.
func (e erased) Plan(got string) (c tasks.Change, err error) {
	c.Add(tasks.Step{Op: tasks.Remove, Field: "files", Was: got, Want: "", Do: sh.Cmd("find", e.Path, "-mindepth", "1", "-maxdepth", "1", "-exec", "rm", "-rf", "{}", "+")})
	return c, nil
}

// Sample is a host that has never been in a cluster.
func (erased) Sample() (before, after string) { return "", "" }
