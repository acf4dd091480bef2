package files

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/fileattr"
	"github.com/hrun-dev/hrun/internal/ansible/module/hostfile"
	"github.com/hrun-dev/hrun/internal/as"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/newfile"
	"github.com/hrun-dev/hrun/internal/shellwords"
	"github.com/hrun-dev/hrun/internal/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// writer has the arguments of the modules that replace a file.
type writer struct {
	Attributes fileattr.Attributes
	Verify     sh.Script
	Backup     bool

	Parents     bool                // create missing directories
	Directories fileattr.Attributes // of those
}

func writerOf(c *module.Call, a fileattr.Attributes) writer {
	w := writer{Attributes: a, Backup: c.Bool("backup", false)}
	command := c.String("validate")
	if command == "" {
		return w
	}
	words, err := shellwords.Split(command, false)
	switch {
	case !strings.Contains(command, "%s"):
		c.Invalid("validate must contain %%s: %s", command)
	case err != nil:
		c.Invalid("validate: %w", err)
	}
	var line sh.Script
	for _, word := range words {
		line += " "
		for i, part := range strings.Split(word, "%s") {
			line += module.If(i > 0, `"$1"`) + sh.Word(strings.ReplaceAll(part, "%%", "%"))
		}
	}
	w.Verify = "validate() { env" + line + ` || { rc=$?; echo "failed to validate: rc:$rc"; return $rc; }; }; validate`
	return w
}

var refusal = lazyregexp.New(`failed to validate: rc:(\d+)`)

// rejected returns the validator's exit status and output, if it is why a task has failed.
func rejected(o module.Outcome, err error) (status int, said string, ok bool) {
	text := cmp.Or(o.Stderr, err.Error()) // check mode has only the error
	at := refusal().FindStringSubmatchIndex(text)
	if at == nil {
		return 0, "", false
	}
	status, _ = strconv.Atoi(text[at[2]:at[3]])
	return status, text[:at[0]], true
}

func (w writer) look(p hostfile.Path) hostfile.Look {
	l := w.Attributes.Look(p)
	l.Parents, l.Backups, l.Account = w.Parents, w.Backup, true
	return l
}

// plan returns the steps that put the body at f.Final, with its attributes. settles is false
// if a second run would change the mode again.
func (w writer) plan(probe func() sh.Script, f hostfile.File, b body) (c tasks.Change, settles bool, err error) {
	old, a := f.Final, w.Attributes
	first := tasks.Step{Op: tasks.Create, Field: "content"}
	mode := uint32(0o644)
	if old.Exists() {
		first.Op = tasks.Update
	}
	if old.Kind == hostfile.Regular {
		mode = w.inheritedMode(f)
		c, _ = a.Plan(f)
		for i := range c.Steps {
			c.Steps[i].Do = ":" // the first step sets them
		}
		if w.losesOwner(f) {
			c.Warning = warning.PlaybookTask.Labelf("%s will no longer belong to %s:%s, because only root could keep that", f.Path, old.User, old.Group)
		}
	} else if a.String() != "" {
		c.Add(tasks.Step{Op: first.Op, Field: "attributes", Was: "none", Want: a.String(), Do: ":"})
	}
	replace, write, err := w.replace(f, b, a.Mode.Apply(mode, false))
	if err != nil {
		return c, false, err
	}
	if first.Was, first.Want = b.diff(f); !old.Exists() {
		first.Summary = created(first.Want, a)
	}
	first.Preview, first.Upload = replace.Preview, replace.Upload
	first.Do = sh.Lines(
		module.If(w.Parents && !old.Exists(), makeDirectories(path.Dir(old.At), w.Directories)),
		module.If(w.Backup && old.Exists() && !f.Dangling, hostfile.BackUp(sh.Word(old.At))),
		replace.Do, a.Label(old.At),
	)
	c.Steps = slices.Insert(c.Steps, 0, first)
	if write != nil && first.Do == replace.Do && f.Path == old.At && (!old.Exists() || old.Kind == hostfile.Regular) {
		write.Probe, write.Steps, write.Old = probe(), slices.Clone(c.Steps), oldFile(f)
		c.Write = write
	}
	return c, a.Mode.Settles(mode, false), nil
}

// losesOwner reports whether the replacement of a regular file cannot keep its owner or group.
func (w writer) losesOwner(f hostfile.File) bool {
	uid, gid := f.Heir()
	return uid != f.Final.UID && w.Attributes.Owner == "" || gid != f.Final.GID && w.Attributes.Group == ""
}

// inheritedMode returns the mode that the replacement of a regular file starts with.
func (w writer) inheritedMode(f hostfile.File) uint32 {
	if w.losesOwner(f) {
		return f.Final.Mode &^ 0o6000 // they would now grant the rights of another account
	}
	return f.Final.Mode
}

// created sums up a new file, with its mode and owner even if the task leaves them out.
func created(shown string, a fileattr.Attributes) tasks.Summary {
	owner := as.DefaultOwner
	if a.Owner != "" {
		owner = "owner " + a.Owners()
	} else if a.Group != "" {
		owner += ", group " + a.Group
	}
	details := fmt.Sprintf("mode %o, %s", a.Mode.Apply(0o644, false), owner)
	if a.Flags != "" {
		details += ", attributes " + a.Flags
	}
	planned, done := newfile.Summary(shown, details)
	return tasks.Summary{Planned: planned, Done: done}
}

// oldFile describes a file that is absent, or regular with a known text or digest.
func oldFile(f hostfile.File) tasks.OldFile {
	old := f.Final
	if !old.Exists() {
		return tasks.OldFile{}
	}
	sum := f.Sums["sha256"]
	if sum == "" {
		sum = bodyOf(f.Text).SHA256
	}
	return tasks.OldFile{SHA256: sum, Mode: fmt.Sprintf("%o", old.Mode), IDs: fmt.Sprintf("%d:%d", old.UID, old.GID), Owner: old.User + ":" + old.Group}
}

// replace returns the step of a [file.Upload] that writes the file, and its write if it has one.
func (w writer) replace(f hostfile.File, b body, mode uint32) (tasks.Step, *tasks.Write, error) {
	old, a := f.Final, w.Attributes.Resolved(f)
	replacesLink := f.Kind == hostfile.Link && f.At == old.At
	if old.Kind == hostfile.Regular {
		uid, gid := f.Heir()
		if user, group := a.Owns(old); user && group && !replacesLink && uid == old.UID && gid == old.GID {
			a.Owner, a.Group = "", "" // they are inherited
		} else {
			a.Owner, a.Group = cmp.Or(a.Owner, strconv.Itoa(uid)), cmp.Or(a.Group, strconv.Itoa(gid))
		}
	}
	upload := file.Upload{Path: old.At, Source: b.source(), Mode: fs.FileMode(mode), Owner: a.Owners(), Verify: w.Verify}
	var then sh.Script
	if mode == 0 || upload.Validate() != nil {
		// A Go recipe cannot ask for this, such as for a group without a user. The file is private
		// until it has its attributes.
		upload.Mode, upload.Owner = 0o600, ""
		then = fileattr.Attributes{Owner: a.Owner, Group: a.Group, Mode: fileattr.Exactly(mode)}.Give(old.At, hostfile.Regular)
	}
	absent, _ := upload.Sample() // the script itself keeps what an old file has
	c, err := upload.Plan(absent)
	if err != nil {
		return tasks.Step{}, nil, &tasks.FinalError{Err: err}
	}
	step := b.uploading(c.Steps[0])
	if then != "" {
		step.Do, c.Write = sh.Lines(step.Do, then), nil
	}
	return step, c.Write, nil
}

// makeDirectories returns a script like mkdir -p, which gives the attributes to the
// directories that it creates.
func makeDirectories(dir string, a fileattr.Attributes) (s sh.Script) {
	for ; dir != "/"; dir = path.Dir(dir) {
		// Another run may create it at the same time, as when many hosts fetch files.
		s = sh.Lines(sh.Group(sh.Cmd("test", "-d", dir)+" || "+sh.Group(sh.Lines(sh.Cmd("mkdir", "-p", dir), a.Give(dir, hostfile.Directory)))), s)
	}
	return s
}

// newBackup returns the path of the backup that a task has made, or "".
func newBackup(before, after hostfile.File) string {
	for _, suffix := range slices.Backward(after.Backups) {
		switch {
		case slices.Contains(before.Backups, suffix):
		case after.Kind == hostfile.Link:
			return after.Final.At + suffix
		default:
			return after.Path + suffix
		}
	}
	return ""
}

// orphaned pairs an error about a missing directory with the output that the probe will have
// once an earlier task has created it.
func orphaned(c tasks.Change, got string, err error) (tasks.Change, error) {
	if expected := strings.Replace(got, "\nmissing\n", "\nabsent\n", 1); expected != got {
		c.Expected = expected
	}
	return c, err
}
