package file

import (
	"cmp"
	"io/fs"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Secret is like [Content], but never shows the body: the probe prints a
// digest, and the diff only says that the secret differs. The new body is never
// more widely readable than Mode allows, so the old file's ACL is not
// preserved.
type Secret struct {
	Path  string      // absolute
	Body  sh.Secret   // must not be empty
	Mode  fs.FileMode // 0 means 0600
	Owner string      // user:group, by name or ID; empty keeps the current owner

	// Verify works as in [Content]. Whole lines of the body are masked in its
	// output, but fragments, such as a rejected word, are not.
	Verify sh.Script

	Backup bool // keep the old file, with mode 0600; see the package documentation
}

var (
	_ tasks.Task      = Secret{}
	_ tasks.Secretive = Secret{}
	_ tasks.Sampler   = Secret{}
)

func (f Secret) body() body {
	return body{path: f.Path, source: Source{Text: f.Body.Reveal()}, mode: f.Mode, owner: f.Owner, verify: f.Verify, secret: true, backup: f.Backup}.orMode(0o600)
}

// Secrets returns the body, so that it is masked in all output.
func (f Secret) Secrets() []sh.Secret { return []sh.Secret{f.Body} }

// Validate checks the path, mode and owner, and that Body is not empty.
func (f Secret) Validate() error {
	if f.Body.IsZero() {
		return errEmptySecret
	}
	return cmp.Or(f.body().check(), checkMode(f.Mode))
}

func (f Secret) String() string { return "file " + f.Path }

// Probe prints type, mode, owner, digest and size.
func (f Secret) Probe() sh.Script { return f.body().probe() }

// Question implements [tasks.Questioner].
func (f Secret) Question() tasks.Question { return f.body().question() }

// Plan compares content, owner and mode, and shows nothing of the content.
func (f Secret) Plan(got string) (tasks.Change, error) {
	if err := f.Validate(); err != nil {
		return tasks.Change{}, err
	}
	return f.body().plan(got)
}

// Sample simulates a file that does not exist yet.
func (f Secret) Sample() (before, after string) { return f.body().sample() }
