package filecall

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// After returns what the probe printed when the task was done, or "" if it was only planned.
func After(o module.Outcome) string {
	switch {
	case o.Planned:
		return ""
	case o.Change.Always:
		return o.Stdout
	}
	return o.After
}

// Describe adds mode, owner, size and the like to a result, from the outcome of a [fileattr.Set]. It
// adds nothing if the change was only planned.
func Describe(result module.Result, o module.Outcome) {
	if f, _, err := hostfile.Parse(After(o)); err == nil {
		f.Final.Describe(result)
	}
}

// Edited returns the file before and after a [textfile.Edit]. If that has failed or was only planned,
// the second has no Kind.
func Edited(o module.Outcome) (before, after hostfile.File) {
	before, _, _ = hostfile.Parse(o.Before)
	if !o.Planned {
		after, _, _ = hostfile.Parse(o.After)
	}
	return before, after
}

// Backup returns the path of the backup that a [textfile.Edit] has made, or "".
func Backup(o module.Outcome) string {
	before, after := Edited(o)
	for _, suffix := range after.Backups {
		if !slices.Contains(before.Backups, suffix) {
			return after.Final.At + suffix
		}
	}
	return ""
}
