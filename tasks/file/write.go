package file

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// replacement is a new body to install atomically.
type replacement struct {
	path   string
	source origin
	mode   string    // octal; empty keeps the old one, which must exist
	owner  string    // user:group; empty keeps the old one, if there is one
	owned  bool      // the old file has that owner already
	verify sh.Script // must accept the candidate, which is appended
	secret bool      // only the owner may ever read the candidate
	link   bool      // the path is currently a symbolic link
	backup bool      // keep the old file

	datedBackup bool
}

// file returns the replacement for the writer that modules use too.
func (r replacement) file() atomicwrite.File {
	f := atomicwrite.File{
		Path: r.path, Fill: r.source.fill(), Check: r.source.compare(), Mode: r.mode, Verify: r.verifier(), Last: r.keep(), OverLink: r.link,
	}
	if r.chowns() {
		f.Owner = r.owner
	}
	if r.secret {
		f.Inherit = atomicwrite.OwnerAndLabel
	}
	return f
}

// chowns reports whether the candidate needs an owner that it does not inherit.
// chown(2) clears capabilities even if the owner stays the same.
func (r replacement) chowns() bool { return r.owner != "" && (r.secret || !r.owned) }

// verifier sends the output of the verifier to standard error, where the runner looks for the
// cause of a failure. It runs in / and with the usual umask, like any other script.
func (r replacement) verifier() sh.Script {
	if r.verify == "" {
		return ""
	}
	first, _, _ := strings.Cut(string(r.verify), "\n")
	return `hrun_verify() {
exec 2>&1
umask 022
cd /
` + errexit.Isolated(r.verify+` "$candidate"`, "candidate") + `
}
said=$(hrun_verify)
rc=$?
[ "$rc" = 0 ] || [ -n "$said" ] || said=` + sh.Word("the verification failed without a message: "+first) + `
[ -z "$said" ] || printf '%s\n' "$said" >&2
exit "$rc"`
}

// step returns the step that puts the new body in place.
func (r replacement) step(op tasks.Op, was, want string) tasks.Step {
	f := r.file()
	s := tasks.Step{Op: op, Field: "content", Was: was, Want: want, Do: f.Script(), Upload: r.source.upload()}
	if text, known := r.source.text(); known {
		s.Preview = f.Preview(text)
	}
	return s
}

// describe returns the [tasks.Write] for a change that has no other effect than the
// replacement, or nil if that does more than a write can.
func (r replacement) describe(probe sh.Script, c tasks.Change, old tasks.OldFile) *tasks.Write {
	text, known := r.source.text()
	if !known || r.verify != "" || (r.backup || r.datedBackup) && old != (tasks.OldFile{}) {
		return nil
	}
	w := &tasks.Write{Probe: probe, Steps: slices.Clone(c.Steps), Path: r.path, Body: text, Mode: cmp.Or(r.mode, old.Mode), Private: r.secret, Old: old}
	if r.chowns() {
		w.Owner = r.owner
	} else if r.secret {
		w.Owner = old.IDs
	}
	return w
}

func digest(body string) string {
	sum := sha256.Sum256([]byte(body))
	return hex.EncodeToString(sum[:])
}
