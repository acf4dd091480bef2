package mask

import (
	"io/fs"
	"regexp"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// File is a [file.Content] that contains a password. Its diff shows everything but
// passwords.
type File struct {
	Path   string
	Owner  string
	Mode   fs.FileMode
	Verify sh.Script
	Backup bool

	Body       sh.Secret
	Password   sh.Secret      // masked in all output; zero if there is none to protect
	Credential *regexp.Regexp // matches any password in such a file; see [Content]
}

var (
	_ tasks.Task      = File{}
	_ tasks.Secretive = File{}
)

func (f File) content() file.Content {
	return file.Content{Path: f.Path, Body: f.Body.Reveal(), Mode: f.Mode, Owner: f.Owner, Verify: f.Verify, Backup: f.Backup}
}

func (f File) String() string { return f.content().String() }

// Validate is that of [file.Content].
func (f File) Validate() error { return f.content().Validate() }

// Probe is that of [file.Content].
func (f File) Probe() sh.Script { return f.content().Probe() }

// Sample is that of [file.Content].
func (f File) Sample() (before, after string) { return f.content().Sample() }

// Secrets returns the password, if there is one.
func (f File) Secrets() []sh.Secret {
	if f.Password.IsZero() {
		return nil
	}
	return []sh.Secret{f.Password}
}

// Plan is that of [file.Content], with the old and the new password masked.
func (f File) Plan(got string) (tasks.Change, error) {
	change, err := f.content().Plan(got)
	return Content(change, f.Credential), err
}
