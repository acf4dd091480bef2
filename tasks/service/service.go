// Package service controls services with whichever init system a host has: systemd, OpenRC or
// System V scripts. It follows the rules of Ansible's service module: a static unit counts as enabled,
// and a start succeeds if the init system says so. Package systemd has stricter tasks.
package service

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// State is what is to become of a service.
type State string

// The states. Restarted and Reloaded are a change on every run, and start a stopped service.
const (
	Started   State = "started"
	Stopped   State = "stopped"
	Restarted State = "restarted"
	Reloaded  State = "reloaded"
)

// Service starts, stops, enables or masks a service. A zero field leaves that property alone.
//
// It works with systemd, OpenRC and System V scripts, so it also suits a role that must run on several
// init systems. Unlike systemd.Unit, it does not notice a service that fails right after its start.
type Service struct {
	Name    string
	State   State
	Enabled *bool // whether it starts at boot
	Masked  *bool // whether it is barred from starting; only systemd can do that
	Systemd bool  // use only systemd, even on a host where that is not running
}

var (
	_ tasks.Task       = Service{}
	_ tasks.Sampler    = Service{}
	_ tasks.Declarer   = Service{}
	_ tasks.Questioner = Service{}
)

func (s Service) inner() initsys.Service {
	toggle := func(b *bool) initsys.Toggle {
		if b == nil {
			return ""
		}
		return initsys.ToggleOf(*b)
	}
	inner := initsys.Service{Name: s.Name, State: string(s.State), Enabled: toggle(s.Enabled), Masked: toggle(s.Masked), Scope: "system", Sleep: 1}
	if s.Systemd {
		inner.Manager = initsys.Systemd
	}
	return inner
}

// Validate checks the name and the state.
func (s Service) Validate() error {
	switch {
	case s.Name == "" || s.Name[0] == '-' || strings.ContainsAny(s.Name, "*?[\n\x00"):
		return fmt.Errorf("%q is not the name of a service", s.Name)
	case !slices.Contains([]State{"", Started, Stopped, Restarted, Reloaded}, s.State):
		return fmt.Errorf("the state is %q, want %s, %s, %s or %s", s.State, Started, Stopped, Restarted, Reloaded)
	}
	return nil
}

// String returns "service NAME".
func (s Service) String() string { return "service " + s.Name }

// Probe prints the init system, and what that says about the service.
func (s Service) Probe() sh.Script { return s.inner().Probe() }

// Question implements [tasks.Questioner].
func (s Service) Question() tasks.Question { return s.inner().Question() }

// Effects implements [tasks.Declarer].
func (s Service) Effects(got string) tasks.Effects { return s.inner().Effects(got) }

// Sample simulates a host with systemd, on which the service is stopped and disabled.
func (s Service) Sample() (before, after string) {
	_, after = s.inner().Sample()
	return initsys.Systemd + "\nLoadState=loaded\nActiveState=inactive\nUnitFileState=disabled\n", after
}

// Plan returns an error if the host has no such service.
func (s Service) Plan(got string) (tasks.Change, error) {
	if err := s.Validate(); err != nil {
		return tasks.Change{}, err
	}
	c, err := s.inner().Plan(got)
	for i := range c.Steps {
		c.Steps[i].Do = login.Umask + c.Steps[i].Do // a daemon inherits it from its init script
	}
	return c, err
}
