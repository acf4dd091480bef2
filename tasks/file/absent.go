package file

import (
	"fmt"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Absent ensures that a path does not exist. It removes a symbolic link itself,
// not its target. It never crosses into another file system: if anything is
// mounted under Path, it is kept and the task fails.
type Absent struct {
	Path      string // absolute; must not be a system directory
	Recursive bool   // also remove a directory that is not empty
}

var (
	_ tasks.Task    = Absent{}
	_ tasks.Sampler = Absent{}
)

// Validate rejects invalid paths and essential system directories (see
// hier(7)).
func (a Absent) Validate() error {
	if err := CheckPath(a.Path); err != nil {
		return err
	}
	if system(a.Path) {
		return fmt.Errorf("refusing to remove system path %s", a.Path)
	}
	return nil
}

// system reports whether the path is a directory of the system itself, such as
// /etc, /usr/lib or /var/log.
func system(p string) bool {
	top := []string{
		"/bin", "/boot", "/dev", "/etc", "/home", "/lib", "/lib32", "/lib64", "/libx32", "/media", "/mnt",
		"/opt", "/proc", "/root", "/run", "/sbin", "/srv", "/sys", "/tmp", "/usr", "/var",
	}
	below := []string{
		"/usr/bin", "/usr/include", "/usr/lib", "/usr/lib32", "/usr/lib64", "/usr/libexec", "/usr/local", "/usr/sbin",
		"/usr/share", "/var/cache", "/var/lib", "/var/lock", "/var/log", "/var/mail", "/var/run", "/var/spool",
		"/var/tmp",
	}
	kernel := []string{"/dev", "/proc", "/sys"} // and everything directly below
	return slices.Contains(top, p) || slices.Contains(below, p) || slices.Contains(kernel, path.Dir(p))
}

func (a Absent) String() string { return "absent " + a.Path }

// Probe prints the file type and, for a directory, whether it is empty.
func (a Absent) Probe() sh.Script {
	return look(a.Path, "", "", `l=$(ls -A "$p") && if [ -z "$l" ]; then echo empty; else echo full; fi`)
}

// Question implements [tasks.Questioner].
func (a Absent) Question() tasks.Question {
	return question(a.Probe(), "state", a.Path, "", "[ $kind != directory ]")
}

// Plan removes the path. It returns a [KindError] for a non-empty directory
// unless Recursive is set.
func (a Absent) Plan(got string) (c tasks.Change, err error) {
	if err := a.Validate(); err != nil {
		return c, err
	}
	c.Warning = unexpanded(a.Path)
	if got == "missing\n" {
		return c, nil // no parent directory, so the path is absent too
	}
	was, err := parse(a.Path, got)
	if err != nil {
		return c, err
	}
	switch {
	case was.kind != "directory":
		c.Differ("path", was.String(), "absent", a.remove("rm", "-f"))
	case was.rest == "empty\n":
		c.Differ("path", "empty directory", "absent", a.remove("rmdir"))
	case a.Recursive:
		c.Add(tasks.Step{
			Op: tasks.Remove, Field: "path", Was: "directory with content", Want: "absent", Do: atomicwrite.Clear(a.Path),
			Summary: tasks.Summary{Planned: "would remove recursively", Done: "removed recursively"},
		})
	default:
		return c, &KindError{Path: a.Path, Is: "a non-empty directory; set Recursive to remove it"}
	}
	return c, nil
}

// Sample simulates a host where the path is already absent.
func (Absent) Sample() (before, after string) { return "absent\n", "absent\n" }

// remove returns a script that runs command on the path.
func (a Absent) remove(command string, options ...string) sh.Script {
	return safelink.In(path.Dir(a.Path), sh.Cmd(command, append(options, "./"+path.Base(a.Path))...))
}
