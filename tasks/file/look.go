package file

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Look returns a probe for the file type at a path; [Seen] parses its output.
// It follows all links in the parent path, so it is only safe for tasks that
// change nothing there.
func Look(p string) sh.Script { return lookFrom("", p, "", "", "", "") }

// Seen parses the output of [Look] into "absent", "file", "directory", "link
// to" and a target, or another type as named by stat(1). A path whose parent is
// missing is also absent.
func Seen(p, got string) (string, error) {
	if got == "missing\n" {
		return "absent", nil
	}
	s, err := parse(p, got)
	return s.String(), err
}

// look returns the probe for a path. Its first line is one of
//
//	absent
//	missing                                 the directory of path is not there
//	link TARGET
//	file MODE UID:GID USER:GROUP            and then what inFile prints
//	directory MODE UID:GID USER:GROUP       and then what inDirectory prints
//	other KIND                              in the words of stat(1)
//
// The scripts get the path in $p, and inFile also gets the size in $size. A
// path counts as absent only if its nearest existing ancestor is searchable; a
// permission error fails the probe.
//
// If the wanted owner is set and differs, the second line names the user or
// group that does not exist on the host.
//
// The probe fails if the path leads through an untrusted link; see
// [safelink.Check].
func look(p, wanted string, inFile, inDirectory sh.Script) sh.Script {
	return lookFrom(safelink.Check(path.Dir(p)), p, wanted, "", inFile, inDirectory)
}

// lookThrough is like look, but treats a trusted link to a directory as that
// directory, and prints its real path first.
func lookThrough(p, wanted string, inDirectory sh.Script) sh.Script {
	return lookFrom(safelink.Check(path.Dir(p))+follow(), p, wanted, "", "", inDirectory)
}

// follow resolves $p if it is a trusted link to a directory.
func follow() sh.Script {
	return "if " + safelink.Followed(`"$p"`) + "; then p=$at; " + safelink.Tell + "; fi\n"
}

// lookFrom is look after a script that may change $p. afterLink is appended to the command that describes a link.
func lookFrom(first sh.Script, p, wanted string, afterLink, inFile, inDirectory sh.Script) sh.Script {
	define, unknown := unknown(wanted)
	return define + "p=" + sh.Word(p) + ` d=` + sh.Word(path.Dir(p)) + "\n" + first + `if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l"` + unknown + afterLink + `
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

// unknown returns a shell function that looks up the wanted owner, and the
// suffix that calls it. Both are empty if no lookup is needed.
func unknown(wanted string) (define, then sh.Script) {
	look := owner.Look(wanted)
	if look == "" {
		return "", ""
	}
	return "unknown() {\n" + look + "\n}\n", " && unknown"
}

// stat prints the type, mode and owner of $p, looks up the wanted owner if it
// differs, and runs more. It calls stat(1) only once, because process startup
// dominates the cost of a probe.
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

// present returns look's first line for this mode and owner. An empty owner
// means root.
func present(kind string, mode fs.FileMode, owner string) string {
	return fmt.Sprintf("%s %s 0:0 %s\n", kind, octal(mode), cmp.Or(owner, "root:root"))
}

// state is the parsed output of look.
type state struct {
	at     string // the path, resolved if it links to a directory
	kind   string // absent, link, file, directory or other
	mode   string // of a file or directory: octal digits
	ids    string // uid:gid
	owner  string // user:group
	detail string // a link's target, or the file type for other
	nobody error  // an [UnknownOwnerError] if the wanted owner does not exist
	rest   string // what came after the first line
}

// parse parses the output of look.
func parse(p, got string) (state, error) {
	at, got := safelink.Cut(p, got)
	head, rest, _ := strings.Cut(got, "\n")
	kind, detail, _ := strings.Cut(head, " ")
	s := state{at: at, kind: kind, detail: detail}
	var user, group string
	user, group, s.rest = owner.Unknown(rest)
	if user+group != "" {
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

// planWithoutParent pairs a missing-directory error with the change predicted
// once the directory exists. If there is none, as for an absent line, it returns
// a tentative result instead.
func planWithoutParent(err error, plan func(was state) (tasks.Change, error)) (tasks.Change, error) {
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
	c.Expected = "absent\n"
	return c, err
}

// String describes the state for display.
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

// owned reports whether the owner matches want, by name or ID. A part that is left out matches any.
func (s state) owned(want string) bool {
	user, group, _ := strings.Cut(chownArg(want), ":")
	name, groupName, _ := strings.Cut(s.owner, ":")
	uid, gid, _ := strings.Cut(s.ids, ":")
	return (user == "" || user == name || user == uid) && (group == "" || group == groupName || group == gid)
}
