package file

import (
	"io/fs"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Upload copies a file of any size from the control node to the host. Otherwise
// it behaves like [Content], and small files are sent the same way.
//
// Nothing is sent if the digests match. The content is verified again on the
// host before it replaces the old file. The host briefly needs space for two
// copies: one in the upload directory and one next to Path.
type Upload struct {
	Path   string      // absolute, on the host
	Source Source      // as returned by [Local]
	Mode   fs.FileMode // 0 means 0644
	Owner  string      // user:group, by name or ID; empty keeps the current owner

	// Verify works as in [Content], but check mode skips it for files over 1
	// MiB, which it does not upload.
	Verify sh.Script

	Backup bool // keep the old file; see the package documentation
}

var (
	_ tasks.Task    = Upload{}
	_ tasks.Sampler = Upload{}
)

func (u Upload) body() body {
	return body{path: u.Path, source: u.Source, mode: u.Mode, owner: u.Owner, verify: u.Verify, backup: u.Backup}.orMode(0o644)
}

// Validate checks the path, mode, owner and source.
func (u Upload) Validate() error { return u.body().check() }

func (u Upload) String() string { return "file " + u.Path }

// Probe prints the same as [Content.Probe].
func (u Upload) Probe() sh.Script { return u.body().probe() }

// Question implements [tasks.Questioner].
func (u Upload) Question() tasks.Question { return u.body().question() }

// Plan compares content, owner and mode.
func (u Upload) Plan(got string) (tasks.Change, error) { return u.body().plan(got) }

// Sample simulates a file that does not exist yet.
func (u Upload) Sample() (before, after string) { return u.body().sample() }
