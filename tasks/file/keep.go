package file

import (
	"cmp"
	"errors"
	"io/fs"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// KeepMode, as the Mode of a [Content], [Upload], [Download], [Directory] or
// [Attributes], leaves the mode of an existing path alone. A new one gets what the login's umask allows.
// As with chown(1), a file that changes owner loses its set-id bits.
const KeepMode = fs.ModeIrregular

// usualUmask is that of scripts, and stands in for the login's where no host has been asked.
const usualUmask fs.FileMode = 0o022

func checkKept(m fs.FileMode) error {
	if m&KeepMode != 0 && m != KeepMode {
		return errors.New("do not combine KeepMode with permissions")
	}
	return nil
}

// umask returns the start of a probe, which prints the login's umask if the mode depends on it.
func (b body) umask() sh.Script {
	if b.mode != KeepMode && !b.keepsMode {
		return ""
	}
	return `echo "umask ${hrun_umask:-$(umask)}"` + "\n"
}

// asking makes a question print what [body.umask] does.
func (b body) asking(q tasks.Question) tasks.Question {
	if q.Answer != "" {
		q.Answer = b.umask() + q.Answer
	}
	return q
}

// cutUmask splits off the line that [body.umask] prints, if it is there.
func cutUmask(got string) (line string, umask fs.FileMode, rest string) {
	line, rest, _ = strings.Cut(got, "\n")
	digits, found := strings.CutPrefix(line, "umask ")
	n, err := strconv.ParseUint(digits, 8, 9)
	if !found || err != nil {
		return "", usualUmask, got
	}
	return line + "\n", fs.FileMode(n), rest
}

// expecting puts that line back in what a change expects of the probe.
func expecting(line string, c tasks.Change) tasks.Change {
	if c.Expected != "" {
		c.Expected = line + c.Expected
	}
	return c
}

// under replaces KeepMode with the mode of a new path, which has at most the full permissions.
func (b body) under(umask, full fs.FileMode) body {
	if b.mode == KeepMode {
		b.mode, b.keepsMode = full&^umask, true
	}
	return b
}

// over returns the body with the mode that it keeps of what is there, and with its owner as chown(1)
// takes it.
func (b body) over(was state) body {
	b.owner = chownArg(b.owner)
	if b.keepsMode && was.mode != "" {
		b.mode = was.modeOnceOwned(b.owner)
	}
	return b
}

// modeOnceOwned returns the mode that chown(2) leaves.
func (s state) modeOnceOwned(owner string) fs.FileMode {
	n, _ := strconv.ParseUint(s.mode, 8, 12)
	switch mode := fs.FileMode(n); {
	case s.kind == "directory" || s.owned(owner):
		return mode
	case mode&groupExecute != 0:
		return mode &^ (setUID | setGID)
	default:
		return mode &^ setUID
	}
}

// chownArg removes the parts of an owner that stay as they are.
func chownArg(owner string) string {
	if strings.HasPrefix(owner, "-:") {
		owner = owner[1:]
	}
	return strings.TrimSuffix(owner, ":-")
}

// completed returns an owner with the present IDs, if there are any, for the parts that stay.
func (s state) completed(owner string) string {
	owner = chownArg(owner)
	if owner == "" || s.ids == "" {
		return owner
	}
	user, group, _ := strings.Cut(owner, ":")
	uid, gid, _ := strings.Cut(s.ids, ":")
	return cmp.Or(user, uid) + ":" + cmp.Or(group, gid)
}

// masked is a [model] for a probe that may start with the umask.
type masked struct {
	view   view
	change func(f effect.File, umask fs.FileMode, s effect.State) error
}

// Predict implements [effect.Model].
func (m masked) Predict(got string, s effect.State) (string, error) {
	line, _, got := cutUmask(got)
	got, err := m.view.Predict(got, s)
	return line + got, err
}

// Apply implements [effect.Model].
func (m masked) Apply(got string, s effect.State) error {
	_, umask, got := cutUmask(got)
	f, err := m.view.target(got, s)
	if err != nil {
		return err
	}
	return m.change(f, umask, s)
}

func (m masked) effects() tasks.Effects {
	return effect.WithModel(tasks.Effects{Reads: m.view.reads(), Alters: m.view.subject()}, m)
}
