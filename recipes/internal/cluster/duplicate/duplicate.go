// Package duplicate finds a second haproxy on the ports of the managed one.
//
// haproxy binds with SO_REUSEPORT, so two start without an error, and the kernel divides the clients between them.
// A reload reaches only the managed one, and the other keeps the configuration that it was started with.
package duplicate

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Task is the name of the check in a run's output.
const Task = "duplicate haproxy instances"

// Check fails if such a haproxy has the managed configuration file, or is left over from the managed service. It
// warns of any other, which may share the port on purpose. It never stops one.
type Check struct {
	Agent *Agent // nil if haproxy.service runs the managed haproxy

	// Next has the addresses of a configuration that the managed haproxy may not have loaded yet. The check
	// then leaves out the sockets that it is about to close. Nil means that it stays as it is.
	Next []netip.AddrPort
}

var (
	_ tasks.Questioner = Check{}
	_ tasks.Sampler    = Check{}
)

func (Check) String() string { return Task }

// Probe prints the lines that [parse] reads. It prints nothing, and starts no process, if at most the managed
// instance runs.
func (c Check) Probe() sh.Script { return findInstances + c.Agent.probe() + describeInstances }

// Question implements [tasks.Questioner].
func (c Check) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Answer: c.Probe()}
}

// Effects are none, because the task only reads.
func (Check) Effects(string) tasks.Effects { return tasks.Effects{} }

// Plan returns an error that names each duplicate, and the command that stops them. It only warns of an independent
// haproxy, and if it cannot tell.
func (c Check) Plan(got string) (tasks.Change, error) {
	if got == "no ss\n" {
		return unknown("install ss, from the package iproute2 or iproute"), nil
	}
	n, err := parse(got)
	if err != nil {
		return tasks.Change{}, err
	}
	copies, independent := c.duplicatesAmong(n.listening())
	unmanaged := c.Agent.unmanagedOn(n)
	switch {
	case unmanaged != nil:
		return tasks.Change{}, unmanaged
	case len(copies) > 0:
		return tasks.Change{}, copies
	case len(independent) > 0:
		return tasks.Change{Warning: independent.warning()}, nil
	case n.sharesHiddenSocket():
		return unknown("ss does not show who listens, which needs root and CAP_SYS_PTRACE"), nil
	}
	return tasks.Change{}, nil
}

func unknown(why string) tasks.Change {
	return tasks.Change{Warning: warning.UncheckedDaemon.Label("several instances of haproxy run, and hrun cannot tell whether they share a port: " + why)}
}

// Sample simulates a host with at most one haproxy.
func (Check) Sample() (before, after string) { return "", "" }

// duplicates is the error of a check, or the subject of its warning.
type duplicates []duplicate

type duplicate struct {
	pid     string
	managed string // the process ID of the managed instance
	socket  socket // the first that takes clients from it
}

func (all duplicates) Error() string {
	return all.describe() + ". Reloads reach only the managed one, so some clients may get an old configuration"
}

func (all duplicates) warning() string {
	return warning.HAProxySharedPort.Label(all.describe() + ". Some clients reach a haproxy that hrun does not configure or reload")
}

func (all duplicates) describe() string {
	var found []string
	for _, d := range all {
		found = append(found, fmt.Sprintf("process %s listens on %s beside the managed haproxy, process %s", d.pid, d.socket, d.managed))
	}
	return strings.Join(found, "; ")
}

// Hint implements [tasks.Hinter].
func (all duplicates) Hint() string {
	var pids []string
	for _, d := range all {
		pids = append(pids, d.pid)
	}
	return "on this node, inspect the duplicate with: ps -o pid,lstart,unit,args -p " + strings.Join(pids, ",") + "\n" +
		"to stop it once its connections end, run: kill -s USR1 " + strings.Join(pids, " ") + "\n" +
		"if it was started later with the same configuration, it has replaced the runtime API socket: restart the managed haproxy too"
}
