package file

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
	"github.com/hrun-dev/hrun/tasks/internal/text"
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
	// hard-linked file changes owner under all its names. Entries that have the
	// owner already are not touched; the others lose their set-id bits and
	// capabilities, as with chown(1).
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
	if a.Recursive && (chownArg(a.Owner) == "" || system(a.Path)) {
		errs = append(errs, fmt.Errorf("cannot apply owner %q recursively to %s: Recursive needs an Owner and a non-system path", a.Owner, a.Path))
	}
	return errors.Join(append(errs, CheckPath(a.Path), checkMode(a.Mode&^KeepMode), checkKept(a.Mode), checkOwner(a.Owner))...)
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
	a.Mode, a.Owner = a.Mode&^KeepMode, chownArg(a.Owner)
	was, err := parse(a.Path, got)
	if err != nil {
		return c, err
	}
	c.Warning = mode.Warning(a.Path, a.Mode)
	digits := octal(a.Mode)
	switch was.kind {
	case "file":
	case "directory":
		digits = fmt.Sprintf("%05s", digits) // with fewer digits, chmod(1) keeps a directory's set-id bits
	case "absent":
		return c, &KindError{Path: a.Path, Is: "absent; create it in an earlier task"}
	default:
		return c, &KindError{Path: a.Path, Is: was.article() + ", neither a file nor a directory"}
	}
	if a.Owner != "" && !was.owned(a.Owner) {
		c.Differ("owner", was.owner, a.Owner, giveAway(a.Path, a.Owner, was.mode, octal(a.Mode)))
	}
	if a.Recursive && was.kind == "directory" {
		others, ids, err := a.strangers(was.rest)
		if err != nil {
			return tasks.Change{}, err
		}
		c.Differ("owner of all below", others, a.Owner, a.takeFrom(ids))
	}
	if a.Mode != 0 {
		c.Differ("mode", was.mode, octal(a.Mode), inPlace(a.Path, sh.Cmd("chmod", digits, opened)))
	}
	return c, was.nobody
}

// strangers summarizes the files with a different owner, or returns Owner if
// there are none. It also returns their owners, as UID:GID.
func (a Attributes) strangers(counts string) (summary string, ids []string, err error) {
	if strings.TrimSpace(counts) == "" {
		return "", nil, fmt.Errorf("find lists nothing in %s, not even the directory", a.Path)
	}
	var others []string
	for line := range strings.Lines(counts) {
		count, rest := text.Cut(strings.TrimSpace(line))
		id, names := text.Cut(rest) // names may contain spaces
		if names == "" {
			return "", nil, fmt.Errorf("probe of %s printed %q, want a count and owners", a.Path, line)
		}
		if n, err := strconv.Atoi(count); err != nil || n < 1 {
			return "", nil, fmt.Errorf("probe of %s printed %q, want a count", a.Path, line)
		}
		if !(state{ids: id, owner: names}).owned(a.Owner) {
			others, ids = append(others, count+" of "+names), append(ids, id)
		}
	}
	if len(others) == 0 {
		return a.Owner, nil, nil
	}
	return strings.Join(others, ", "), ids, nil
}

// takeFrom returns a script that gives Owner the entries that belong to one of
// ids, and no others: chown(2) clears set-id bits and capabilities even if the
// owner stays the same. GNU chown works on open directories, and -h stops it
// from following links. busybox has no --from.
func (a Attributes) takeFrom(ids []string) sh.Script {
	top, owner := sh.Word("./"+path.Base(a.Path)), sh.Word(a.Owner)
	each := sh.Script("for from in")
	for _, id := range ids {
		each += " " + sh.Word(id)
	}
	return safelink.In(path.Dir(a.Path), sh.Group(atomicwrite.Unmounted(a.Path)), each+`; do
	if chown --version >/dev/null 2>&1; then
		chown -hR --from="$from" `+owner+` `+top+`
	else
		find `+top+` -xdev -user "${from%:*}" -group "${from#*:}" -exec chown -h `+owner+` {} +
	fi || exit
done`)
}

// Sample simulates a path that does not exist yet.
func (a Attributes) Sample() (before, after string) {
	return "absent\n", present("file", cmp.Or(a.Mode&^KeepMode, 0o644), a.Owner)
}
