package files

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// removal is the task that removes a path.
type removal struct{ Path hostfile.Path }

func (r removal) String() string           { return "absent " + r.Path.String() }
func (r removal) Probe() sh.Script         { return r.look().Probe() }
func (r removal) Question() tasks.Question { return r.look().Question(r.Probe(), "") }

func (r removal) look() hostfile.Look {
	return hostfile.Look{Path: r.Path, Parents: true, Follow: r.onlyDirectory()}
}

// onlyDirectory reports whether the path ends in a slash, and so names nothing but a directory.
func (r removal) onlyDirectory() bool { return strings.HasSuffix(r.Path.String(), "/") }

// finds reports whether the path names the file.
func (r removal) finds(f hostfile.File) bool {
	return f.Exists() && (!r.onlyDirectory() || f.Final.Kind == hostfile.Directory)
}

func (r removal) Plan(got string) (c tasks.Change, err error) {
	f, _, err := hostfile.Parse(got)
	if err != nil {
		return c, err
	}
	switch {
	case !r.finds(f):
		return tasks.Change{Tentative: "a planned change may create " + f.Path}, nil
	case f.Kind == hostfile.Link && r.onlyDirectory(): // Ansible fails too, but only after it has emptied the directory
		return c, failf("%s leads through a link, and cannot be removed; without the slash, it names the link itself", f.Path)
	}
	step, err := remove(f.At, f.Kind, f.Target)
	if err != nil {
		return c, err
	}
	return tasks.Change{Steps: []tasks.Step{step}}, nil
}

// remove returns the step that removes a path. A directory is removed as by [file.Absent],
// which spares the system's own and whatever is mounted.
func remove(at string, kind hostfile.Kind, target string) (tasks.Step, error) {
	if kind != hostfile.Directory {
		return tasks.Step{Op: tasks.Remove, Field: "path", Was: describe(kind, target), Want: "absent", Do: sh.Cmd("rm", "-f", at)}, nil
	}
	if err := (file.Absent{Path: at, Recursive: true}).Validate(); err != nil {
		return tasks.Step{}, &tasks.FinalError{Err: err}
	}
	return tasks.Step{
		Op: tasks.Remove, Field: "path", Was: "directory", Want: "absent", Do: atomicwrite.Clear(at),
		Summary: tasks.Summary{Planned: "would remove recursively", Done: "removed recursively"},
	}, nil
}

func (r removal) Sample() (before, after string) {
	absent := hostfile.Sample(r.Path, 0, "", "")
	return absent, absent
}
