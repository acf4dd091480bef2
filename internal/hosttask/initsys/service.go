// Package initsys has the task that manages a service with systemd, OpenRC or an init script.
package initsys

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The values of the argument state.
const (
	Started   = "started"
	Stopped   = "stopped"
	Restarted = "restarted"
	Reloaded  = "reloaded"
)

// The first line of a service's probe names what manages it.
const (
	Systemd   = "systemd"
	unitFiles = "unit files" // systemd can only enable and mask it: it is not running, or the unit is a template
	OpenRC    = "openrc"
	SysV      = "sysv"
	nothing   = "none"
)

// Service is the task that manages a service. It is more lenient than systemd.Unit, because
// roles rely on that: a static unit counts as enabled, and a start need not last.
type Service = service

type service struct {
	Name            string
	Manager         string // systemd, sysv, or empty for the host's own
	State           string
	Enabled, Masked Toggle

	Scope          string // these are for systemd
	Force, NoBlock bool

	Arguments, Pattern string // and these for init scripts
	Runlevel           string // of OpenRC
	Runlevels          []string
	Sleep              int // seconds between stopping and starting
}

// observed is a service as its manager sees it, with the scripts that change it.
type observed struct {
	missing bool
	state   string // in the manager's words
	running bool
	halted  bool   // a service that is on its way down is neither running nor halted
	enabled Toggle // empty if it can be neither enabled nor disabled

	enable, disable sh.Script
	control         func(verb string) sh.Script
}

func (s service) String() string {
	if s.Scope != "system" {
		return s.Scope + " service " + s.Name
	}
	return "service " + s.Name
}

// Probe prints the manager, and then what that says about the service.
func (s service) Probe() sh.Script {
	switch {
	case s.Manager == SysV:
		return s.probeScript()
	case s.Manager == Systemd || s.Scope != "system":
		return s.probeUnit() + s.probeUnitFiles()
	}
	return s.probeUnit() + `if [ -d /run/systemd/system ]; then :
elif command -v rc-service >/dev/null; then ` + s.probeOpenRC() + `; exit
elif [ -f ` + s.script() + ` ]; then ` + sh.Group(s.probeScript()) + `; exit
fi
` + s.probeUnitFiles()
}

func (s service) Sample() (before, after string) {
	active, file, load := "active", "enabled", "loaded"
	if s.State == Stopped {
		active = "inactive"
	}
	if s.Enabled == Off {
		file = "disabled"
	}
	if s.Masked == On {
		file, load = "masked", "masked"
	}
	return Systemd + "\nLoadState=not-found\nActiveState=inactive\n",
		fmt.Sprintf("%s\nLoadState=%s\nActiveState=%s\nUnitFileState=%s\n", Systemd, load, active, file)
}

func (s service) Plan(got string) (c tasks.Change, err error) {
	manager, rest, _ := strings.Cut(got, "\n")
	switch manager {
	case Systemd, unitFiles:
		return s.planUnit(got)
	case OpenRC:
		return s.planScript(s.observeOpenRC(rest))
	case SysV:
		return s.planScript(s.observeScript(rest))
	case nothing:
		return c, s.notFound()
	}
	return c, fmt.Errorf("probe printed %q, want the name of an init system", manager)
}

// notFound has Ansible's words, because roles look for them in failed_when.
func (s service) notFound() error {
	return fmt.Errorf("%s %s: host", "Could not find the requested service", s.Name)
}

func (s service) planScript(now observed) (c tasks.Change, err error) {
	switch {
	case now.missing:
		return c, s.notFound()
	case s.Masked != "":
		return c, &tasks.FinalError{Err: fmt.Errorf("cannot mask or unmask %s: systemd does not manage it", s.Name)}
	}
	s.planBoot(&c, now)
	s.planState(&c, now)
	return c, nil
}

func (s service) planBoot(c *tasks.Change, now observed) {
	switch {
	case s.Enabled == On && now.enabled == Off:
		c.Differ("boot", "disabled", "enabled", now.enable)
	case s.Enabled == Off && now.enabled == On:
		c.Differ("boot", "enabled", "disabled", now.disable)
	}
}

// planState does not have its step verified. As in Ansible, it succeeds if the manager says
// so, although a one-shot service ends at once, or a socket starts a stopped one again.
func (s service) planState(c *tasks.Change, now observed) {
	var verb, done string
	switch {
	case s.State == "", s.State == Started && now.running, s.State == Stopped && now.halted:
		return
	case s.State == Stopped:
		verb, done = "stop", Stopped
	case !now.running && (s.State != Restarted || now.halted):
		verb, done = "start", Started
	case s.State == Restarted:
		verb, done = "restart", Restarted
	default:
		verb, done = "reload", Reloaded
	}
	c.Always = true
	c.Steps = append(c.Steps, tasks.Step{
		Op: tasks.Run, Field: "state", Was: now.state, Want: done,
		Do:      sh.Subshell(now.control(verb)) + " || { rc=$?; " + sh.Cmd("echo", "Unable to "+verb+" service "+s.Name) + " >&2; exit $rc; }",
		Summary: tasks.Summary{Planned: "would " + verb, Done: done, Complete: true},
	})
}

// A Toggle is on, off, or empty for a property that is left alone.
type Toggle string

// The values of a Toggle.
const (
	On  Toggle = "yes"
	Off Toggle = "no"
)

// ToggleOf returns On or Off.
func ToggleOf(b bool) Toggle {
	if b {
		return On
	}
	return Off
}
