package qdevice

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// options makes corosync-qnetd require TLS and a client certificate. Its unit reads
// /etc/default on Debian, and /etc/sysconfig elsewhere.
type options struct{ Etc string }

var _ tasks.Task = options{}

func (options) String() string { return "corosync-qnetd requires TLS" }

const (
	optionsVariable = "COROSYNC_QNETD_OPTIONS"
	optionsValue    = "-s req -c on" // version 3.0.3 rejects the "required" of its manual
	optionsLine     = optionsVariable + `="` + optionsValue + `"`
)

func (o options) line(directory string) file.Line {
	return file.Line{
		Path: o.Etc + "/" + directory + "/corosync-qnetd", Create: true, Backup: true,
		Line: optionsLine, Match: "^" + optionsVariable + "=",
	}
}

// Probe prints the file, after the line "sysconfig" if it is in that directory.
func (o options) Probe() sh.Script {
	return "etc=" + sh.Word(o.Etc) + `
if [ -d "$etc/sysconfig" ] && [ ! -e "$etc/debian_version" ]; then
echo sysconfig
` + o.line("sysconfig").Probe() + "\nelse\n" + o.line("default").Probe() + "\nfi"
}

// Plan sets the line.
func (o options) Plan(got string) (tasks.Change, error) {
	if rest, ok := strings.CutPrefix(got, "sysconfig\n"); ok {
		return o.line("sysconfig").Plan(rest)
	}
	return o.line("default").Plan(got)
}

// Effects implements [tasks.Declarer].
func (o options) Effects(got string) tasks.Effects {
	if rest, ok := strings.CutPrefix(got, "sysconfig\n"); ok {
		return effect.Section("sysconfig\n", o.line("sysconfig").Effects(rest))
	}
	return o.line("default").Effects(got)
}

// Sample is a Debian host.
func (o options) Sample() (before, after string) { return o.line("default").Sample() }
