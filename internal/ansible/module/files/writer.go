package files

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/internal/text/newfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// writer has the arguments of the modules that replace a file.
type writer struct {
	Attributes fileattr.Attributes
	Verify     sh.Script // see [validatorArg]
	Backup     bool

	Parents     bool                // create missing directories
	Directories fileattr.Attributes // of those

	NoDefaultACL bool `definition:"-"` // see [atomicwrite.File]

	// Clone gives the file the times, ACL and extended attributes of its source on the host. It takes
	// nothing from a file that it replaces, and then starts with SourceMode.
	Clone      bool   `definition:"-"`
	SourceMode uint32 `definition:"-"`
}

func writerOf(c *module.Call, a fileattr.Attributes) writer {
	return writer{Attributes: a, Backup: c.Bool("backup", false), Verify: validatorArg(c), NoDefaultACL: true}
}

func (w writer) look(p hostfile.Path) hostfile.Look {
	l := w.Attributes.Look(p)
	l.Parents, l.Backups, l.Account = w.Parents, w.Backup, true
	return l
}

// plan returns the steps that put the body at f.Final, with its attributes. settles is false
// if a second run would change the mode again.
func (w writer) plan(probe func() sh.Script, f hostfile.File, b body) (c tasks.Change, settles bool) {
	old, a, mode := f.Final, w.Attributes, w.mode(f)
	first := tasks.Step{Op: tasks.Create, Field: "content", Upload: b.upload()}
	if old.Exists() {
		first.Op = tasks.Update
	}
	if old.Kind == hostfile.Regular {
		shown := a
		if w.Clone {
			shown.Mode = fileattr.Exactly(mode)
		}
		c, _ = shown.Plan(f)
		for i := range c.Steps {
			c.Steps[i].Do = ":" // the first step sets them
		}
		if w.inherits(f) && w.losesOwner(f) {
			c.Warning = warning.PlaybookTask.Labelf("%s will no longer belong to %s:%s, because only root could keep that", f.Path, old.User, old.Group)
		}
	} else if a.String() != "" {
		c.Add(tasks.Step{Op: first.Op, Field: "attributes", Was: "none", Want: a.String(), Do: ":"})
	}
	first.Was, first.Want = b.diff(f)
	if !old.Exists() {
		first.Summary = created(first.Want, a, mode)
	}
	file := w.file(f, b)
	replace := file.Script()
	first.Do = sh.Lines(
		module.If(w.Parents && !old.Exists(), makeDirectories(path.Dir(old.At), w.Directories)),
		module.If(w.Backup && old.Exists() && !f.Dangling, atomicwrite.BackUp(sh.Word(old.At))),
		replace, a.Label(old.At),
	)
	if b.inline() {
		first.Preview = file.Preview(b.Text)
	}
	c.Steps = slices.Insert(c.Steps, 0, first)
	w.markPrivate(c.Steps, f, b)
	plain := b.inline() && w.Verify == "" && file.Mode != "" && file.Inherit == atomicwrite.Everything && !file.OverLink
	if plain && first.Do == replace && f.Path == old.At && (!old.Exists() || old.Kind == hostfile.Regular) {
		c.Write = &tasks.Write{
			Probe: probe(), Steps: slices.Clone(c.Steps), Path: old.At, Body: b.Text, Mode: file.Mode, Owner: file.Owner,
			NoDefaultACL: file.NoDefaultACL && !old.Exists(), Old: oldFile(f),
		}
	}
	return c, a.Mode.Under(f.Umask).Apply(mode, false) == mode
}

// markPrivate marks the steps if only the owner may read the file. The diff of a secret has no content anyway.
func (w writer) markPrivate(steps []tasks.Step, f hostfile.File, b body) {
	private := newfile.Private(w.mode(f)) || f.Final.Kind == hostfile.Regular && newfile.Private(f.Final.Mode)
	for i := range steps {
		steps[i].Private = private && !b.Secret
	}
}

// inherits reports whether there is a file whose attributes the new one gets.
func (w writer) inherits(f hostfile.File) bool { return f.Final.Kind == hostfile.Regular && !w.Clone }

// losesOwner reports whether the replacement of a regular file cannot keep its owner or group.
func (w writer) losesOwner(f hostfile.File) bool {
	uid, gid := f.Heir()
	return uid != f.Final.UID && w.Attributes.Owner == "" || gid != f.Final.GID && w.Attributes.Group == ""
}

// mode returns the permissions that the file gets.
func (w writer) mode(f hostfile.File) uint32 {
	start := w.Attributes.Resolved(f).OnceOwned(f.Final)
	switch {
	case w.Clone && f.Final.Exists():
		start = w.SourceMode
	case !w.inherits(f):
		return w.Attributes.Mode.OfNew(f.Umask, false)
	case w.losesOwner(f):
		start &^= 0o6000 // they would now grant the rights of another account
	}
	return w.Attributes.Mode.Under(f.Umask).Apply(start, false)
}

// created sums up a new file, with its mode and owner even if the task leaves them out.
func created(shown string, a fileattr.Attributes, mode uint32) tasks.Summary {
	owner := runas.DefaultOwner
	if a.Owner != "" {
		owner = "owner " + a.Owners()
	} else if a.Group != "" {
		owner += ", group " + a.Group
	}
	details := fmt.Sprintf("mode %o, %s", mode, owner)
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

// file describes the replacement of f.Final.
func (w writer) file(f hostfile.File, b body) atomicwrite.File {
	old, a := f.Final, w.Attributes.Resolved(f)
	file := atomicwrite.File{
		Path: old.At, Fill: b.fill(), Check: atomicwrite.Complete(b.SHA256, b.Size), Mode: fmt.Sprintf("%o", w.mode(f)),
		Verify: validating(w.Verify, f.Umask), OverLink: f.Kind == hostfile.Link && f.At == old.At, NoDefaultACL: w.NoDefaultACL,
	}
	switch {
	case w.Clone:
		file.Inherit, file.NoDefaultACL, file.Fill = atomicwrite.Nothing, false, sh.Lines(file.Fill, b.cloning(!old.Exists()))
	case w.inherits(f):
		uid, gid := f.Heir()
		if user, group := a.Owns(old); user && group && !file.OverLink && uid == old.UID && gid == old.GID {
			a.Owner, a.Group = "", "" // they are inherited
		} else {
			a.Owner, a.Group = cmp.Or(a.Owner, strconv.Itoa(uid)), cmp.Or(a.Group, strconv.Itoa(gid))
		}
	case a.Mode == "" && !w.NoDefaultACL:
		file.Mode = ""
	}
	file.Owner = a.Owners()
	return file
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
