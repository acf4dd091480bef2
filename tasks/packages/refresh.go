package packages

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/pkgtool"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Refresh downloads the package lists, like update_cache in Ansible. Unlike [Lists], it does so on
// every run unless CacheAge is set. With apt and pacman, it counts as a change if the lists have
// changed; with apk always; and with dnf and zypper never.
type Refresh struct {
	Manager   Manager       // empty means the one that [Owner] finds
	CacheAge  time.Duration // keep lists that are younger, in whole seconds; only apt can do that
	Uncounted bool          // it never counts as a change, and notifies no handler

	Environment map[string]string // as in [Request]
}

var (
	_ tasks.Task     = Refresh{}
	_ tasks.Sampler  = Refresh{}
	_ tasks.Declarer = Refresh{}
)

func (r Refresh) choice() choice { return choice{r.Manager, r.with, r.Environment} }

func (r Refresh) with(m Manager) (tasks.Task, error) {
	switch {
	case m == APT:
		return aptget.Lists{Valid: int(r.CacheAge / time.Second), Update: aptget.Update(5, 12, aptPatience)}, nil
	case r.CacheAge != 0:
		return nil, fmt.Errorf("CacheAge does not work with %s", m)
	case m == APK:
		return pkgtool.RefreshAPK(), nil
	case m == Pacman:
		return pkgtool.RefreshPacman(), nil
	case m == Zypper:
		return pkgtool.Zypper(pkgtool.Wish{State: pkgtool.Present, Refresh: true}, false)
	}
	t := dnfTransaction()
	t.Refresh = true
	return t, nil
}

// Validate checks the manager.
func (r Refresh) Validate() error { return r.choice().validate() }

// String returns "lists of packages".
func (Refresh) String() string { return "lists of packages" }

// Probe prints how old the lists are, after the package manager if that is not set.
func (r Refresh) Probe() sh.Script { return r.choice().probe() }

// Effects implements [tasks.Declarer].
func (r Refresh) Effects(got string) tasks.Effects { return r.choice().effects(got) }

// Sample simulates a host without lists.
func (r Refresh) Sample() (before, after string) { return r.choice().sample() }

// Plan returns one step, unless the lists are younger than CacheAge.
func (r Refresh) Plan(got string) (tasks.Change, error) {
	m, c, err := r.choice().plan(got)
	c.Output = ""
	switch {
	case c.Empty():
	case r.Uncounted || m == DNF || m == Zypper:
		c.Found = uncounted.Note
	case m == APT:
		countIf(&c, `grep -q ' updated$'`)
		if strings.HasSuffix(got, aptget.Current) {
			c.Found = uncounted.Note
		}
	case m == Pacman:
		countIf(&c, sh.Cmd("grep", "-qxF", pkgtool.ListsDiffer))
	}
	return c, err
}
