package packages

import (
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Lists ensures that the package lists of apt or dnf are no older than CacheAge
// or the source configuration. The other tasks refresh the lists as needed. Use
// Lists to learn what is available beforehand, for example to drain a host only
// if it has upgrades.
type Lists struct {
	CacheAge    time.Duration // as in Set
	LockTimeout time.Duration // as in Set
}

var (
	_ tasks.Task    = Lists{}
	_ tasks.Sampler = Lists{}
)

// String returns "lists of packages".
func (Lists) String() string { return "lists of packages" }

// Validate rejects negative durations.
func (l Lists) Validate() error {
	return Upgraded{CacheAge: l.CacheAge, LockTimeout: l.LockTimeout}.Validate()
}

func (l Lists) age() time.Duration { return Set{CacheAge: l.CacheAge}.age() }

// Probe prints "new" or "old", "old dnf", or [unmanaged].
func (l Lists) Probe() sh.Script {
	return ask(
		branch{APT, "if " + oldLists(l.age()) + "; then echo old; else echo new; fi"},
		branch{DNF, "if " + pkglists.OldDNF(l.age()) + "; then echo 'old dnf'; else echo new; fi"},
	)
}

// Plan refreshes stale lists. If that fails, they stay stale and the task
// fails.
func (l Lists) Plan(got string) (c tasks.Change, err error) {
	var do sh.Script
	switch got {
	case "new\n":
		return c, nil
	case unmanaged + "\n":
		return c, errUnmanaged
	case "old\n":
		do = sh.Lines(sh.Group(installer.Await(aptLocks, "", l.LockTimeout)), sh.Group(fetch))
	case "old dnf\n":
		do = sh.Lines(dnf{}.await(l.LockTimeout), dnf{}.run(l.age())+" --refresh makecache >&2")
	default:
		return c, fmt.Errorf("the probe printed %q, want old or new", got)
	}
	c.Differ("age", fmt.Sprintf("more than %v, or than the sources", l.age()), "less", do)
	c.Found = pkglists.Old
	return c, nil
}

// Sample simulates a host with stale lists.
func (Lists) Sample() (before, after string) { return "old\n", "new\n" }
