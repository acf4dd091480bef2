package sshconfig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// None is the name of no file, as in ssh -F none.
const None = "none"

const (
	includeDepth = 16     // as in ssh
	maxIncludes  = 50_000 // for one host; repeated includes multiply at each level
)

// Resolver finds the settings of hosts. It reads each file, runs each Match command and
// looks up each name once, so it should last for one run. The zero value is ready to use,
// and safe for concurrent use.
type Resolver struct {
	systemDir string // for tests; empty means /etc/ssh

	files                     memo[*file]
	globs                     memo[[]string]
	commands, networks, names memo[bool]
}

// Query is the equivalent of a command line of ssh.
type Query struct {
	Host    string
	File    string   // as for -F; empty means ~/.ssh/config and /etc/ssh/ssh_config
	Options []Option // they override the files

	// Exists looks up a name, for CanonicalizeHostname.
	Exists func(ctx context.Context, name string) bool
}

// evaluation is the state of one query.
type evaluation struct {
	*Settings
	resolver          *Resolver
	name              string // that Host lines match
	final, wantsFinal bool   // the second pass
	included          int    // files so far
}

// Resolve returns a host's settings. Errors name the file and line.
func (r *Resolver) Resolve(ctx context.Context, q Query) (*Settings, error) {
	e := &evaluation{Settings: &Settings{alias: q.Host}, resolver: r, name: q.Host}
	for _, o := range q.Options {
		if err := e.set(o); err != nil {
			return nil, err
		}
	}
	if err := e.pass(ctx, q.File); err != nil {
		return nil, err
	}
	name, err := e.canonicalName(ctx, q.Exists)
	if err != nil {
		return nil, err
	}
	e.hostName = name
	if e.wantsFinal || e.Get("canonicalizehostname").Is("yes", "true", "always") {
		e.name, e.final = name, true
		err = e.pass(ctx, q.File)
	}
	e.complete = true
	return e.Settings, err
}

// pass evaluates the named file, or the default ones.
func (e *evaluation) pass(ctx context.Context, named string) error {
	if strings.EqualFold(named, None) {
		return nil
	}
	if named != "" {
		f, err := e.resolver.read(ctx, named, false)
		if err != nil {
			return err
		}
		return e.evaluate(ctx, f, "~/.ssh", 0)
	}
	if home, err := os.UserHomeDir(); err == nil {
		if err := e.defaultFile(ctx, filepath.Join(home, ".ssh", "config"), true); err != nil {
			return err
		}
	}
	return e.defaultFile(ctx, filepath.Join(cmp.Or(e.resolver.systemDir, "/etc/ssh"), "ssh_config"), false)
}

func (e *evaluation) defaultFile(ctx context.Context, path string, private bool) error {
	f, err := e.resolver.read(ctx, path, private)
	if errors.As(err, new(*fs.PathError)) {
		return nil // ssh skips a default file that it cannot open
	}
	if err != nil {
		return err
	}
	return e.evaluate(ctx, f, filepath.Dir(path), 0)
}

// read returns a file. A private one must not be writable by others: it can run programs.
func (r *Resolver) read(ctx context.Context, path string, private bool) (*file, error) {
	f, err := r.files.get(ctx, path, func() (*file, error) { return readFile(ctx, path) })
	if err == nil && private && f.unsafe {
		return nil, fmt.Errorf("%s: another user owns this file or can write to it", path)
	}
	return f, err
}

// evaluate applies a file whose relative includes start at dir.
func (e *evaluation) evaluate(ctx context.Context, f *file, dir string, depth int) error {
	for _, i := range f.candidates(e.name) {
		applies, err := e.applies(ctx, f.sections[i])
		if err != nil {
			return err
		}
		if !applies {
			continue
		}
		for _, o := range f.sections[i].options {
			if o.Key == "include" {
				err = e.include(ctx, o, dir, depth+1)
			} else {
				err = e.set(o)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (e *evaluation) include(ctx context.Context, o Option, dir string, depth int) error {
	if depth > includeDepth {
		return o.Errorf("files are nested more than %d deep", includeDepth)
	}
	for _, pattern := range o.Args {
		paths, err := e.glob(ctx, pattern, dir)
		if err != nil {
			return o.Errorf("%w", err)
		}
		for _, path := range paths {
			e.included++
			if e.included > maxIncludes {
				return o.Errorf("files are included more than %d times", maxIncludes)
			}
			f, err := e.resolver.read(ctx, path, true)
			if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.EISDIR) {
				continue
			}
			if err != nil {
				return o.Errorf("%w", err)
			}
			if err := e.evaluate(ctx, f, dir, depth); err != nil {
				return err
			}
		}
	}
	return nil
}

// glob returns the files that an argument of Include names.
func (e *evaluation) glob(ctx context.Context, pattern, dir string) ([]string, error) {
	pattern, err := e.expand(pattern, true, plainName)
	if err != nil {
		return nil, err
	}
	if !filepath.IsAbs(pattern) && !strings.HasPrefix(pattern, "~") {
		pattern = dir + "/" + pattern
	}
	if pattern, err = expandHome(pattern); err != nil {
		return nil, err
	}
	return e.resolver.globs.get(ctx, pattern, func() ([]string, error) {
		paths, err := filepath.Glob(strings.ReplaceAll(pattern, "[!", "[^"))
		// In glob(3), wildcards do not match hidden files, such as an editor's swap file.
		hidden := func(path string) int { return strings.Count(filepath.Clean(path), "/.") }
		return slices.DeleteFunc(paths, func(path string) bool { return hidden(path) > hidden(pattern) }), err
	})
}
