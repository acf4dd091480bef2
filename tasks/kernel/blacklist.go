package kernel

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Blacklist unloads a module and blocks it with
// /etc/modprobe.d/hrun-blacklist-NAME.conf (modprobe.d(5)), so that modprobe(8)
// fails even if it is a dependency. The task fails if the module is in use.
// insmod(8) and existing initial RAM disks ignore the file.
type Blacklist struct {
	Module string // e.g. usb_storage
	Absent bool   // remove the file, without loading the module

	root string // path prefix; empty means /
}

var (
	_ tasks.Task    = Blacklist{}
	_ tasks.Sampler = Blacklist{}
)

// Validate checks the module name.
func (b Blacklist) Validate() error { return checkName(b.Module) }

func (b Blacklist) String() string { return "blacklist of module " + b.Module }

func (b Blacklist) path() string {
	return b.root + "/etc/modprobe.d/hrun-blacklist-" + canonical(b.Module) + ".conf"
}

func (b Blacklist) file() file.Part {
	n := canonical(b.Module)
	return file.Content{
		Path:  b.path(),
		Body:  "blacklist " + n + "\ninstall " + n + " /bin/false\n",
		Owner: "root:root",
	}.Unless(b.Absent)
}

// Probe prints the state of the module and of the file.
func (b Blacklist) Probe() sh.Script {
	return sh.Lines(sh.Group(look(b.root, b.Module)), sh.Group(b.file().Probe()))
}

// Plan compares the file and the module's state. It writes the file first, so
// that nothing reloads the module in between.
func (b Blacklist) Plan(got string) (c tasks.Change, err error) {
	if err := b.Validate(); err != nil {
		return c, err
	}
	how, rest, err := parse(b.Module, got)
	if missing := (*MissingError)(nil); err != nil && !errors.As(err, &missing) {
		return c, err
	}
	if b.Absent {
		return within(b.file(), true, b.path(), rest)
	}
	if how == builtIn {
		return c, fmt.Errorf("module %s is built into the kernel", b.Module)
	}
	c, err = within(b.file(), b.Absent, b.path(), rest)
	if err == nil && how == loaded {
		c.Differ("module", loaded, "not loaded", sh.Cmd("modprobe", "-r", b.Module))
		c.Steps[len(c.Steps)-1].Preview = removable(b.root, b.Module)
	}
	return c, err
}

// Sample simulates an available module that is not blacklisted yet.
func (b Blacklist) Sample() (before, after string) {
	none, kept := b.file().Sample()
	return available + "\n" + none, available + "\n" + kept
}
