package qdevice

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// backup returns a script that copies a directory to the first free PATH.~N~.
func backup(path string) sh.Script {
	return sh.Subshell("d=" + sh.Word(path) + ` n=1
while [ -e "$d.~$n~" ]; do n=$((n + 1)); done
rm -rf "$d.~new~" && cp -a "$d" "$d.~new~" && mv "$d.~new~" "$d.~$n~"`)
}

// retired removes the device's directory, and keeps a copy of certificates that
// hrun did not set up.
type retired struct{ file.Absent }

func retire(directory string) retired { return retired{file.Absent{Path: directory, Recursive: true}} }

// Plan makes the copy before the removal.
func (r retired) Plan(got string) (tasks.Change, error) {
	c, err := r.Absent.Plan(got)
	if !c.Empty() {
		keep := "if [ -d " + sh.Word(r.Path+"/net/nssdb") + " ] && [ ! -e " + sh.Word(r.Path+"/settings") + " ]; then " + backup(r.Path) + "; fi"
		c.Steps[0].Do = sh.Lines(keep, sh.Subshell(c.Steps[0].Do))
	}
	return c, err
}

// Sample is that of the wrapped task.
func (r retired) Sample() (before, after string) { return r.Absent.Sample() }
