package sysctl

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/hosttask/kernelstate"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Entry ensures that a shared sysctl.conf(5) file has a setting, like Ansible's sysctl module. It loads the
// file if that changes, or if the kernel has another value. Prefer [Value] unless the file is prescribed.
type Entry struct {
	Key    string // such as net.ipv4.ip_forward
	Value  string // words such as yes and false are written as 1 and 0
	File   string // empty means /etc/sysctl.conf; if the setting changes, the others lose the space around "="
	Absent bool   // remove the setting; the kernel keeps its value

	Set          bool // first set the value in the kernel, so that one it rejects does not get into the file
	NoReload     bool // never load the file
	IgnoreErrors bool // the kernel need not have the key, or take the value
}

func (e Entry) task() ported.Task {
	s := kernelstate.Sysctl{Name: e.Key, Value: e.Value, File: e.File, Absent: e.Absent, Live: e.Set, Reload: !e.NoReload, Lenient: e.IgnoreErrors}
	err := s.Validate()
	if e.File != "" {
		err = cmp.Or(err, file.CheckPath(e.File))
	}
	return ported.Task{Inner: s, Path: e.File, Invalid: err}
}

var (
	_ tasks.Task     = Entry{}
	_ tasks.Sampler  = Entry{}
	_ tasks.Declarer = Entry{}
)

// Validate checks the key, the value and the file.
func (e Entry) Validate() error { return e.task().Invalid }

// String returns "sysctl KEY".
func (e Entry) String() string { return e.task().String() }

// Probe prints the kernel's value, and the file.
func (e Entry) Probe() sh.Script { return e.task().Probe() }

// Plan returns an error if the file is to be loaded, and the kernel has no such key.
func (e Entry) Plan(got string) (tasks.Change, error) { return e.task().Plan(got) }

// Effects implements [tasks.Declarer].
func (e Entry) Effects(got string) tasks.Effects { return e.task().Effects(got) }

// Sample simulates a host that has neither the value nor the file.
func (e Entry) Sample() (before, after string) { return e.task().Sample() }
