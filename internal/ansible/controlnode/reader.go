// Package controlnode is the one place through which a playbook's run reads the control node: its files,
// its environment, and the variables of the inventory.
//
// While a plan is made, it notes what is read. While a plan is applied, it has a [planinput.Guard] admit each
// read. A test fails if other code of the interpreter reads by itself.
package controlnode

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/pycompat/pypath"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// Reader reads for one task. The zero value only reads, which is right for what a plan does not pin,
// such as a login.
//
// If the guard refuses a read, the error is a [jinja.Fatal], or a [jinja.Unknown] for a reader that looks
// ahead.
type Reader struct {
	Guard *planinput.Guard // nil unless a plan is applied
	Log   *Log             // nil unless one may be made
	By    planinput.Reader

	JobTokens []string // see [planinput.Applied.JobTokens]; nil unless a plan is made or applied
}

// IsGuarded reports whether a read can be refused. Only then is it worth admitting files that
// another program reads.
func (r Reader) IsGuarded() bool { return r.Guard != nil }

// Admit must precede learning an aspect of a path by other means than the reader's.
func (r Reader) Admit(path string, what planinput.Aspect) error {
	if !r.IsForPlan() {
		return nil
	}
	path = paths.Abs(path)
	if what != planinput.Search {
		r.Log.addPath(path)
	}
	if r.Guard == nil {
		return nil
	}
	return wrapped(r.Guard.File(r.By, path, what))
}

// AdmitText is like [Reader.Admit], for the content of a template or of a YAML file that is evaluated.
func (r Reader) AdmitText(path string, isTemplate bool) error {
	if r.Guard == nil {
		return r.Admit(path, planinput.Content)
	}
	return wrapped(r.Guard.Evaluate(r.By, paths.Abs(path), isTemplate))
}

// AdmitSecret is like [Reader.Admit], for the content of a password file. Only a plan with a key pins that.
func (r Reader) AdmitSecret(path string) error {
	r.Log.addSecret(path)
	if r.Guard == nil || !r.Guard.Snapshot.Private {
		return nil
	}
	return wrapped(r.Guard.File(r.By, paths.Abs(path), planinput.Content))
}

// Expect makes a plan pin all that is below a path, of which its run may read any part.
func (r Reader) Expect(path string) { r.Log.addTree(path) }

// AdmitTree is like [Reader.Admit], for all that is below a path, except for what tools leave in a checkout.
func (r Reader) AdmitTree(path string, aspects ...planinput.Aspect) error {
	r.Expect(path)
	if r.Guard == nil {
		return nil
	}
	for _, what := range aspects {
		if err := r.Admit(path, what); err != nil {
			return err
		}
	}
	if info, err := os.Lstat(path); err != nil || !info.IsDir() {
		return nil
	}
	children, err := r.ReadDir(path)
	for _, child := range children {
		if err == nil && !checkout.IsClutter(child.Name()) {
			err = r.AdmitTree(filepath.Join(path, child.Name()), aspects...)
		}
	}
	return err
}

// Stat is [os.Stat], for a caller that goes on to read the file. It must not use the mode; see [planinput.Mode].
func (r Reader) Stat(path string) (fs.FileInfo, error) {
	if err := r.Admit(path, planinput.Search); err != nil {
		return nil, err
	}
	return os.Stat(path)
}

// Open is [os.Open].
func (r Reader) Open(path string) (*os.File, error) {
	if err := r.Admit(path, planinput.Content); err != nil {
		return nil, err
	}
	return os.Open(path)
}

// ReadFile is [input.File].
func (r Reader) ReadFile(ctx context.Context, path string, limit int) ([]byte, error) {
	if err := r.Admit(path, planinput.Content); err != nil {
		return nil, err
	}
	return input.File(ctx, path, limit)
}

// Readlink is [os.Readlink].
func (r Reader) Readlink(path string) (string, error) {
	if err := r.Admit(path, planinput.Target); err != nil {
		return "", err
	}
	return os.Readlink(path)
}

// ReadDir is [os.ReadDir]. It finds what has been removed; the caller must admit the entries that it uses.
func (r Reader) ReadDir(dir string) ([]fs.DirEntry, error) {
	if err := r.admitListing(dir, func(string) bool { return true }); err != nil {
		return nil, err
	}
	return os.ReadDir(dir)
}

// Glob is [pypath.Files].
func (r Reader) Glob(dir, pattern string) ([]string, error) {
	found := pypath.Files(dir, pattern)
	below, name := pypath.Split(pattern)
	if err := r.admitListing(pypath.Join(dir, below), pypath.Matcher(name)); err != nil && name != "" {
		return nil, err
	}
	for _, path := range found {
		if err := r.Admit(path, planinput.Existence); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// admitListing admits the names that a directory had for the plan, as far as they match.
func (r Reader) admitListing(dir string, matches func(name string) bool) error {
	r.Log.addDir(dir)
	if r.Guard == nil {
		return nil
	}
	for _, name := range slices.DeleteFunc(r.Guard.Names(paths.Abs(dir)), checkout.IsClutter) {
		if !matches(name) {
			continue
		}
		if err := r.Admit(filepath.Join(dir, name), planinput.Search); err != nil {
			return err
		}
	}
	return nil
}

// LookupEnv is [os.LookupEnv].
func (r Reader) LookupEnv(name string) (text string, set bool, err error) {
	text, set = os.LookupEnv(name)
	if !r.IsForPlan() {
		return text, set, nil
	}
	r.Log.addEnv(name)
	if r.Guard != nil {
		err = wrapped(r.Guard.Env(r.By, name, text, set))
	}
	return text, set, err
}

// IsSecretEnv reports whether the value of an environment variable is a secret, which digests leave out.
func (r Reader) IsSecretEnv(name string) bool {
	return secret.IsCoreName(name) || slices.Contains(r.JobTokens, name)
}

// AdmitVariable must precede reading a variable of a host, whether or not the inventory has it. Selected
// says whether the run's limit includes that host.
func (r Reader) AdmitVariable(name string, selected bool) error {
	switch {
	case r.Guard == nil:
		return nil
	case name == "groups" || name == "group_names":
		return r.AdmitGroups()
	case selected:
		return wrapped(r.Guard.Deferred(r.By, planinput.Variable+name))
	}
	return wrapped(r.Guard.Deferred(r.By, planinput.Variable+name+planinput.OfOthers))
}

// AdmitAnswer must also precede reading a variable; see [planinput.Guard.Answer].
func (r Reader) AdmitAnswer(name, host string, n *value.Node) error {
	if r.Guard == nil {
		return nil
	}
	return wrapped(r.Guard.Answer(r.By, name, host, n))
}

// AdmitGroups must precede reading the members of groups.
func (r Reader) AdmitGroups() error {
	if r.Guard == nil {
		return nil
	}
	return wrapped(r.Guard.Deferred(r.By, planinput.Groups))
}

// Writing must precede work that may write on the control node. Call the result when that has ended.
func (r Reader) Writing() (done func()) { return r.Guard.Writing() }

// IsRefusal reports whether an error of a reader comes from its guard.
func IsRefusal(err error) bool {
	return errors.As(err, new(jinja.Fatal)) || errors.As(err, new(jinja.Unknown))
}

func wrapped(err error) error {
	switch err {
	case nil:
		return nil
	case planinput.ErrUndecided:
		return jinja.Unknown{Cause: err.Error()}
	}
	return jinja.Fatal{Err: err}
}
