// Package helper removes the programs with which hrun supervises a node.
package helper

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	units    = "/etc/systemd/system/"
	programs = "/usr/local/sbin/"
)

// Absent stops services, and removes them and other files. Unlike the tasks of package
// systemd, it starts no process on a node that has none of them.
type Absent struct {
	What     string    // for the task's name
	Services []string  // each has a unit, a program and a handler "restart NAME"
	Files    []string  // drop-ins, programs and state
	Cleanup  sh.Script // runs once the services have stopped, and must succeed; may be empty
}

var (
	_ tasks.Questioner = Absent{}
	_ tasks.Sampler    = Absent{}
)

func (a Absent) String() string { return "no " + a.What }

func unitPath(service string) string { return units + service + ".service" }

// Probe prints the paths that exist.
func (a Absent) Probe() sh.Script {
	var paths sh.Script
	for _, service := range a.Services {
		paths += " " + sh.Word(unitPath(service)) + " " + sh.Word(programs+service)
	}
	for _, file := range a.Files {
		paths += " " + sh.Word(file)
	}
	return "for path in" + paths + `; do [ ! -e "$path" ] || echo "$path"; done`
}

// Question implements [tasks.Questioner].
func (a Absent) Question() tasks.Question {
	return tasks.Question{Probe: a.Probe(), Answer: a.Probe()}
}

// Plan removes the programs last, because systemd may run them until it has reloaded.
func (a Absent) Plan(got string) (c tasks.Change, err error) {
	found := strings.Fields(got)
	if len(found) == 0 {
		return c, nil
	}
	var first, last []sh.Script
	for _, service := range a.Services {
		if slices.Contains(found, unitPath(service)) {
			first = append(first, sh.Cmd("systemctl", "disable", "--no-reload", service+".service"), sh.Cmd("systemctl", "stop", service+".service"))
		}
		pending := program.Marker{Name: "restart " + service}.File()
		first = append(first, `rm -f "$hrun_state"/owed/`+sh.Word(pending))
	}
	if a.Cleanup != "" {
		first = append(first, sh.Group(a.Cleanup))
	}
	for _, file := range found {
		remove := sh.Cmd("rm", "-f", file)
		switch dir := path.Dir(file); {
		case !strings.HasPrefix(file, units):
			last = append(last, remove)
		case path.Ext(dir) == ".d":
			first = append(first, remove, sh.Group(sh.Cmd("rmdir", dir)+" 2>/dev/null || :"))
		default:
			first = append(first, remove)
		}
	}
	script := sh.Lines(slices.Concat(first, []sh.Script{"systemctl daemon-reload"}, last)...)
	c.Add(tasks.Step{Op: tasks.Remove, Field: "files", Was: strings.Join(found, "\n"), Do: script})
	return c, nil
}

// Sample simulates a node that never had them.
func (Absent) Sample() (before, after string) { return "", "" }
