package service

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Action is a handler's action that brings a service into a state:
//
//	h.Handler("restart nginx", service.Action{Name: "nginx", State: service.Restarted})
type Action struct {
	Name         string // may be empty with DaemonReload
	State        State
	Enable       bool // first make it start at boot
	Systemd      bool // as in [Service]
	DaemonReload bool // first have systemd read its unit files again
}

var _ tasks.Action = Action{}

func (a Action) service() Service {
	s := Service{Name: a.Name, State: a.State, Systemd: a.Systemd}
	if a.Enable {
		s.Enabled = new(true)
	}
	return s
}

// Validate checks the name and the state.
func (a Action) Validate() error {
	switch {
	case a.State != "" || a.Enable:
		return a.service().Validate()
	case !a.DaemonReload:
		return errors.New("the action needs State, Enable or DaemonReload")
	}
	return nil
}

// Do returns the script that finds the init system, and has it control the service.
func (a Action) Do() sh.Script {
	return sh.Lines(
		hosttask.If(a.DaemonReload, daemonReload),
		hosttask.If(a.State != "" || a.Enable, sh.Subshell(login.Umask+a.service().inner().Action())),
	)
}

// Paid is empty: the action runs even if the service has been restarted since the change.
func (Action) Paid() sh.Script { return "" }

const daemonReload sh.Script = "systemctl daemon-reload"

// DaemonReload has systemd read its unit files again. It runs whenever it is reached, and does not
// count as a change.
type DaemonReload struct{}

var (
	_ tasks.Task     = DaemonReload{}
	_ tasks.Sampler  = DaemonReload{}
	_ tasks.Declarer = DaemonReload{}
)

func (DaemonReload) String() string { return "reload systemd" }

// Probe is empty, because generators may read any file.
func (DaemonReload) Probe() sh.Script { return "" }

// Effects is empty: systemd reads new unit files on demand, and starts and stops nothing.
func (DaemonReload) Effects(string) tasks.Effects { return tasks.Effects{} }

// Sample is empty.
func (DaemonReload) Sample() (before, after string) { return "", "" }

// Plan always returns one step.
func (DaemonReload) Plan(string) (tasks.Change, error) {
	return tasks.Change{Always: true, Found: uncounted.Note, Steps: []tasks.Step{{
		Op: tasks.Run, Field: "reload", Was: "due", Want: "done", Do: daemonReload,
		Summary: tasks.Summary{Planned: "would reload", Done: "reloaded", Complete: true},
	}}}, nil
}
