package file

import (
	"io/fs"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Content ensures that a regular file has exactly this body, mode and owner.
//
// A symbolic link at Path is replaced with a file, and its target is left
// alone. Without a Mode, or with [KeepMode], the task warns if the new file is
// open to more users than that target. Directories, devices and other types are
// never replaced: Plan returns a [KindError]. The old file's ACL, extended
// attributes, capabilities and security context are preserved as far as the
// host's cp(1) supports it. Hard links keep the old content.
type Content struct {
	Path  string      // absolute
	Body  string      // empty makes an empty file
	Mode  fs.FileMode // 0 means 0644; see also [KeepMode]
	Owner string      // user:group, by name or ID; empty keeps the current owner

	// Verify is an optional command that validates the new file before it
	// replaces the old one, such as "visudo -c -s -f". The candidate's path is
	// appended as one argument. The candidate already has its final name, owner
	// and mode, and is in a private directory next to Path. A non-zero exit
	// fails the task and keeps the old file.
	Verify sh.Script

	Backup bool // keep the old file; see the package documentation

	// DatedBackup keeps the old file as Ansible does: as PATH.NUMBER.DATE@TIME~, with
	// its own mode and owner. It excludes Backup, and a link at Path.
	DatedBackup bool

	// IfAbsent only creates the file. A file or link at Path is left as it is.
	IfAbsent bool
}

var (
	_ tasks.Task    = Content{}
	_ tasks.Sampler = Content{}
)

func (f Content) body() body {
	return body{
		path: f.Path, source: Source{Text: f.Body}, mode: f.Mode, owner: f.Owner, verify: f.Verify,
		backup: f.Backup, datedBackup: f.DatedBackup, ifAbsent: f.IfAbsent,
	}.orMode(0o644)
}

// Validate checks the path, mode and owner.
func (f Content) Validate() error { return f.body().check() }

func (f Content) String() string { return "file " + f.Path }

// Probe prints type, mode, owner, digest and size, and the old text if it
// differs and is at most 64 KiB. For a link, it prints the target and, if the
// task names no mode, that of the target.
func (f Content) Probe() sh.Script { return f.body().probe() }

// Question implements [tasks.Questioner].
func (f Content) Question() tasks.Question { return f.body().question() }

// Plan compares content, owner and mode. The content of binary or large files
// is shown as size and digest.
func (f Content) Plan(got string) (tasks.Change, error) { return f.body().plan(got) }

// Sample simulates a file that does not exist yet.
func (f Content) Sample() (before, after string) { return f.body().sample() }
