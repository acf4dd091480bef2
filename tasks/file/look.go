package file

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/link"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Look returns the probe of what is at a path, for tasks that need to know no
// more; [Seen] reads what it prints. It follows all links to where the path lies,
// which only does for tasks that change nothing there.
func Look(p string) sh.Script { return lookFrom("", p, "", "", "") }

// Seen returns what [Look] found: "absent", "file", "directory", "link to" a
// target, or another kind in the words of stat(1). What lies in a directory
// that is missing is absent, too.
func Seen(p, got string) (string, error) {
	if got == "missing\n" {
		return "absent", nil
	}
	s, err := parse(p, got)
	return s.String(), err
}

// look returns the probe of what is at the path. Its first line is one of
//
//	absent
//	missing                                 the directory of path is not there
//	link TARGET
//	file MODE UID:GID USER:GROUP            and then what inFile prints
//	directory MODE UID:GID USER:GROUP       and then what inDirectory prints
//	other KIND                              in the words of stat(1)
//
// The scripts find the path in $p, and inFile the size in $size. Something is absent only if the nearest
// directory above it that exists could be searched: a test that fails for want
// of permission fails the probe.
//
// If the wanted owner, which may be empty, is another one, the second line names the
// user or group that the host does not know.
//
// The probe fails if a link leads to the path that no task follows, see [link.Check].
func look(p, wanted string, inFile, inDirectory sh.Script) sh.Script {
	return lookFrom(link.Check(path.Dir(p)), p, wanted, inFile, inDirectory)
}

// lookThrough is look for a task about a directory: a symbolic link to one counts as
// the directory, if the task may follow it. Where that is then comes first.
func lookThrough(p, wanted string, inDirectory sh.Script) sh.Script {
	return lookFrom(link.Check(path.Dir(p))+"if "+link.Followed(`"$p"`)+"; then p=$at; "+link.Tell+"; fi\n", p, wanted, "", inDirectory)
}

// lookFrom is look after a script that may change $p.
func lookFrom(first sh.Script, p, wanted string, inFile, inDirectory sh.Script) sh.Script {
	define, unknown := unknown(wanted)
	return define + "p=" + sh.Word(p) + ` d=` + sh.Word(path.Dir(p)) + "\n" + first + `if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l"` + unknown + `
elif [ -f "$p" ]; then
	` + stat("file", wanted, inFile) + `
elif [ -d "$p" ]; then
	` + stat("directory", wanted, inDirectory) + `
elif [ -e "$p" ]; then
	stat -c 'other %F' "$p"
elif [ -d "$d" ] && [ -x "$d" ]; then
	echo absent` + unknown + `
else
	while [ ! -e "$d" ]; do d=${d%/*} d=${d:-/}; done
	[ ! -d "$d" ] || [ -x "$d" ] || { printf 'cannot look into %s\n' "$d" >&2; exit 1; }
	echo missing` + unknown + `
fi`
}

// unknown returns the definition of a shell function that looks for the wanted owner,
// and what calls it after another command. Both are empty if that is not needed.
func unknown(wanted string) (define, then sh.Script) {
	look := owner.Look(wanted)
	if look == "" {
		return "", ""
	}
	return "unknown() {\n" + look + "\n}\n", " && unknown"
}

// stat prints the type, the mode and the owner of $p, whether the host knows the
// wanted owner if that is another one, and then what more prints. It runs stat(1)
// once: most of what a probe costs is starting processes.
func stat(kind, wanted string, more sh.Script) sh.Script {
	form := sh.Script(kind) + " %a %u:%g %U:%G"
	_, unknown := unknown(wanted)
	if unknown == "" && (more == "" || kind != "file") {
		return sh.Lines("stat -c '"+form+`' "$p"`, more)
	}
	if unknown != "" {
		unknown = " && case $size in *" + sh.Word(" "+wanted+" ") + "*) ;; *) unknown ;; esac"
	}
	return sh.Lines("size=$(stat -c '"+form+` %s' "$p") && echo "${size% *}"`+unknown+` && size=${size##* }`, more)
}

// present returns the first line that look prints of what has this mode and
// owner; whom an empty owner leaves open is root here.
func present(kind string, mode fs.FileMode, owner string) string {
	return fmt.Sprintf("%s %s 0:0 %s\n", kind, octal(mode), cmp.Or(owner, "root:root"))
}

// state is what look has seen.
type state struct {
	at     string // the path; of a directory where it really is
	kind   string // absent, link, file, directory or other
	mode   string // of a file or directory: octal digits
	ids    string // uid:gid
	owner  string // user:group
	detail string // of a link its target; of other its kind
	nobody error  // an [UnknownOwnerError] if the wanted owner does not exist
	rest   string // what came after the first line
}

// parse reads what look has printed.
func parse(p, got string) (state, error) {
	at, got := link.Cut(p, got)
	head, rest, _ := strings.Cut(got, "\n")
	kind, detail, _ := strings.Cut(head, " ")
	s := state{at: at, kind: kind, detail: detail}
	var user, group string
	if user, group, s.rest = owner.Unknown(rest); user+group != "" {
		s.nobody = &UnknownOwnerError{Path: p, User: user, Group: group}
	}
	switch kind {
	case "absent", "link", "other":
		return s, nil
	case "missing":
		return s, &MissingError{Directory: path.Dir(p)}
	case "file", "directory":
		f := strings.SplitN(detail, " ", 3)
		if len(f) == 3 {
			s.mode, s.ids, s.owner = f[0], f[1], f[2]
			return s, nil
		}
	}
	return s, fmt.Errorf("probe of %s printed %q, want a file status", p, head)
}

// foretell adds to the error that the directory is missing what will be done
// once it is there. If that is nothing, as where a line must be absent, all is as
// wanted, until something brings the directory.
func foretell(err error, plan func(was state) (tasks.Change, error)) (tasks.Change, error) {
	if missing := (*MissingError)(nil); !errors.As(err, &missing) {
		return tasks.Change{}, err
	}
	c, failed := plan(state{kind: "absent"})
	switch {
	case failed != nil:
		return tasks.Change{}, err
	case c.Empty():
		return tasks.Change{Tentative: err.Error()}, nil
	}
	return c, err
}

// String says what is there, for a person.
func (s state) String() string {
	switch s.kind {
	case "link":
		return "link to " + s.detail
	case "other":
		return s.detail
	}
	return s.kind
}

// article is String with an article.
func (s state) article() string { return "a " + s.String() }

// owned reports whether the owner is the wanted one, which may be given in
// names or in numbers.
func (s state) owned(want string) bool {
	user, group, _ := strings.Cut(want, ":")
	name, groupName, _ := strings.Cut(s.owner, ":")
	uid, gid, _ := strings.Cut(s.ids, ":")
	return (user == name || user == uid) && (group == groupName || group == gid)
}
