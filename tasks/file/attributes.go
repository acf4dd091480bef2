package file

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/link"
	"github.com/hrun-dev/hrun/tasks/internal/stage"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Attributes sets the mode and owner of an existing file or directory. If Path
// does not exist, Plan returns a [KindError], or a [MissingError] if its parent
// is missing too; in check mode, the task then waits for changes that may
// create it. A symbolic link is also a [KindError], even if it points to a
// directory.
type Attributes struct {
	Path  string
	Mode  fs.FileMode // 0 keeps the mode, but changing a file's owner clears its set-id bits
	Owner string      // user:group, by name or ID; empty keeps the current owner

	// Recursive also applies Owner to everything under the directory, without
	// following symbolic links or entering other file systems. Mode applies
	// only to Path, because files and directories need different modes. A
	// hard-linked file changes owner under all its names.
	Recursive bool
}

var (
	_ tasks.Task    = Attributes{}
	_ tasks.Sampler = Attributes{}
)

// Validate checks the path, mode and owner, and that Mode or Owner is set.
func (a Attributes) Validate() error {
	var errs []error
	if a.Mode == 0 && a.Owner == "" {
		errs = append(errs, errors.New("set Mode, Owner or both"))
	}
	if a.Recursive && (a.Owner == "" || system(a.Path)) {
		errs = append(errs, fmt.Errorf("cannot apply owner %q recursively to %s: Recursive needs an Owner and a non-system path", a.Owner, a.Path))
	}
	return errors.Join(append(errs, CheckPath(a.Path), checkMode(a.Mode), checkOwner(a.Owner))...)
}

func (a Attributes) String() string { return "attributes of " + a.Path }

// Probe prints type, mode and owner. With Recursive, it also prints the number
// of entries per owner, including Path.
func (a Attributes) Probe() sh.Script {
	if !a.Recursive {
		return look(a.Path, a.Owner, "", "")
	}
	return look(a.Path, a.Owner, "", `{ { rc=$({ { find "$p" -xdev -exec stat -c '%u:%g %U:%G' {} +; echo $? >&3; } | sort | uniq -c >&4; } 3>&1); } 4>&1 && [ "$rc" = 0 ]; }`)
}

// Question implements [tasks.Questioner]. With Recursive there is none.
func (a Attributes) Question() tasks.Question {
	if a.Recursive {
		return tasks.Question{}
	}
	return question(a.Probe(), "state", a.Path, a.Owner, "")
}

// Plan compares owner and mode.
func (a Attributes) Plan(got string) (c tasks.Change, err error) {
	if err := a.Validate(); err != nil {
		return c, err
	}
	was, err := parse(a.Path, got)
	if err != nil {
		return c, err
	}
	mode := octal(a.Mode)
	switch was.kind {
	case "file":
	case "directory":
		mode = fmt.Sprintf("%05s", mode) // with fewer digits, chmod(1) keeps a directory's set-id bits
	case "absent":
		return c, &KindError{Path: a.Path, Is: "absent; create it in an earlier task"}
	default:
		return c, &KindError{Path: a.Path, Is: was.article() + ", neither a file nor a directory"}
	}
	if a.Owner != "" && !was.owned(a.Owner) {
		c.Differ("owner", was.owner, a.Owner, giveAway(a.Path, a.Owner, was.mode, octal(a.Mode)))
	}
	if a.Recursive && was.kind == "directory" {
		others, err := a.strangers(was.rest)
		if err != nil {
			return tasks.Change{}, err
		}
		// GNU chown works on open directories; -h stops it from following
		// links.
		c.Differ("owner of all below", others, a.Owner, link.In(path.Dir(a.Path),
			sh.Group(stage.Unmounted(a.Path)),
			sh.Cmd("chown", "-hR", a.Owner, "./"+path.Base(a.Path)),
		))
	}
	if a.Mode != 0 {
		c.Differ("mode", was.mode, octal(a.Mode), inPlace(a.Path, sh.Cmd("chmod", mode, opened)))
	}
	return c, was.nobody
}

// strangers summarizes the files with a different owner, or returns Owner if
// there are none.
func (a Attributes) strangers(counts string) (string, error) {
	var others []string
	for line := range strings.Lines(counts) {
		f := strings.Fields(line)
		if len(f) != 3 {
			return "", fmt.Errorf("probe of %s printed %q, want a count and owners", a.Path, line)
		}
		if n, err := strconv.Atoi(f[0]); err != nil || n < 1 {
			return "", fmt.Errorf("probe of %s printed %q, want a count", a.Path, line)
		}
		if !(state{ids: f[1], owner: f[2]}).owned(a.Owner) {
			others = append(others, f[0]+" of "+f[2])
		}
	}
	if len(others) == 0 {
		return a.Owner, nil
	}
	return strings.Join(others, ", "), nil
}

// Sample simulates a path that does not exist yet.
func (a Attributes) Sample() (before, after string) {
	return "absent\n", present("file", cmp.Or(a.Mode, 0o644), a.Owner)
}
