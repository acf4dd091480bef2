package file

import (
	"crypto/sha256"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/stage"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// replacement is a new body to install atomically.
type replacement struct {
	path   string
	source origin
	mode   string    // octal; empty keeps the old one, which must exist
	owner  string    // user:group; empty keeps the old one, if there is one
	verify sh.Script // must accept the candidate, which is appended
	secret bool      // only the owner may ever read the candidate
	link   bool      // the path is currently a symbolic link
	backup bool      // keep the old file
}

// script writes the candidate, sets its owner and mode, verifies it, and
// renames it. On any failure, the old file is kept and the candidate is
// removed.
func (r replacement) script() sh.Script {
	return staged(r.path,
		r.inherit(),
		r.source.fill(),
		r.source.compare(),
		r.chown(),
		r.chmod(),
		r.verified(`"$d"`),
		`sync "./$n"`,
		r.keep(),
		r.unlink(),
	)
}

// preview verifies the body in a temporary directory in check mode. It passes
// if the verifier is not installed yet.
func (r replacement) preview() sh.Script {
	text, ok := r.source.text()
	if r.verify == "" || !ok {
		return ""
	}
	return `(
umask 077
t=$(mktemp -d) || exit
` + stage.Trapped(`rm -rf "$t"`) + `n=` + sh.Word(path.Base(r.path)) + ` d=` + sh.Word(path.Dir(r.path)) + `
` + sh.Lines(`cd "$t"`, sh.Feed([]byte(text), `cat >"./$n"`), r.verified(`"$d"`)) + `
rc=$?
case $rc in 126|127) echo 'not verified: the verifier cannot be run yet' ;; *) exit $rc ;; esac
)`
}

// inherit copies the old file's mode, owner, ACL, extended attributes and
// security context to the candidate. If cp(1) cannot copy attributes alone, as
// in busybox, it copies the body too, which is then overwritten. Secrets
// inherit neither mode nor ACL, which may be too permissive.
func (r replacement) inherit() sh.Script {
	switch {
	case r.secret && r.owner != "":
		return "" // the old owner may not be allowed to read it either
	case r.secret:
		return `if [ -f "../$n" ] && [ ! -L "../$n" ]; then : >"./$n" && chown "$(stat -c %u:%g "../$n")" "./$n"; fi`
	}
	return `if [ -f "../$n" ] && [ ! -L "../$n" ]; then
	cp --attributes-only --preserve=all "../$n" "./$n" 2>/dev/null || cp -p "../$n" "./$n"
fi`
}

func (r replacement) chown() sh.Script {
	if r.owner == "" {
		return ""
	}
	return sh.Cmd("chown", r.owner) + ` "./$n"`
}

func (r replacement) chmod() sh.Script {
	if r.mode == "" {
		return ""
	}
	return sh.Cmd("chmod", r.mode) + ` "./$n"`
}

// unlink removes a link to a directory, which the mv of busybox would refuse to
// replace. Any other link goes with the rename.
func (r replacement) unlink() sh.Script {
	if !r.link {
		return ""
	}
	return `if [ -d "../$n" ]; then rm "../$n"; fi`
}

// verified runs the verifier on "./$n". Programs such as nginx resolve names
// relative to the file, so it temporarily links the other files of directory
// next to it.
//
// The verifier's output goes to standard error, where the runner looks for the
// cause of a failure. It runs in a subshell, in / and with the usual umask,
// like any other script.
func (r replacement) verified(directory sh.Script) sh.Script {
	if r.verify == "" {
		return ""
	}
	first, _, _ := strings.Cut(string(r.verify), "\n")
	return `(
candidate=$PWD/$n
set -- ` + directory + `/*
if [ -e "$1" ] || [ -L "$1" ]; then ln -s "$@" . 2>/dev/null; fi
trap 'cd "${candidate%/*}" && find . ! -name . -prune -type l -exec rm -f {} +' EXIT
hrun_verify() {
exec 2>&1
umask 022
cd /
` + r.verify + ` "$candidate"
}
said=$(hrun_verify)
rc=$?
[ "$rc" = 0 ] || [ -n "$said" ] || said=` + sh.Word("the verification failed without a message: "+first) + `
[ -z "$said" ] || printf '%s\n' "$said"
exit "$rc"
) >&2`
}

// step returns the step that puts the new body in place.
func (r replacement) step(was, want string) tasks.Step {
	return tasks.Step{Field: "content", Was: was, Want: want, Do: r.script(), Preview: r.preview(), Upload: r.source.upload()}
}

func digest(body string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(body))) }
