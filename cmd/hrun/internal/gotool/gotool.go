// Package gotool runs the go command.
package gotool

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
)

// Hrun is the path of hrun's module.
const Hrun = "github.com/hrun-dev/hrun"

// ErrNoGo means that the go command is not installed.
var ErrNoGo = errors.New("the go command is not in $PATH: install Go 1.27 or later to compile your own recipes")

// Run runs go in dir for this machine's platform, heeding only the module's own [Surroundings], and
// returns its standard output. If go fails, the error is its standard error.
func Run(ctx context.Context, dir string, args ...string) (string, error) {
	return Around(dir).Run(ctx, args...)
}

// Run is like the function [Run], in these surroundings.
func (s Surroundings) Run(ctx context.Context, args ...string) (string, error) {
	var stderr strings.Builder
	args, env := s.adjust(args)
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stderr = s.dir, &stderr
	cmd.Env = append(cmd.Environ(), "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH)
	cmd.Env = append(cmd.Env, env...)
	if !OwnSettings().CGO { // otherwise go uses a C compiler if there is one; the user's setting wins
		cmd.Env = slices.Insert(cmd.Env, 0, "CGO_ENABLED=0")
	}
	// An interrupted go command leaves its work directory behind.
	work, err := os.MkdirTemp(os.Getenv("GOTMPDIR"), "hrun-go-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(work) }()
	cmd.Env = append(cmd.Env, "GOTMPDIR="+work)
	out, err := cmd.Output()
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return "", ErrNoGo
	case err != nil:
		return "", cmp.Or(ctx.Err(), errors.New(cmp.Or(strings.TrimSpace(withoutVendorAdvice(stderr.String())), err.Error())))
	}
	return string(out), nil
}

// Package has the fields of the same name in "go help list".
type Package struct {
	Dir, ImportPath, Name            string
	Standard, DepOnly                bool
	GoFiles, CgoFiles, EmbedPatterns []string
	Module                           Module
}

// Module is the module of a [Package].
type Module struct {
	Path, Version, Dir, GoMod, GoVersion string
	Replace                              struct{ Path string }
}

// List runs "go list" in dir.
func List(ctx context.Context, dir string, args ...string) ([]Package, error) {
	return Around(dir).List(ctx, args...)
}

// List runs "go list" in these surroundings.
func (s Surroundings) List(ctx context.Context, args ...string) ([]Package, error) {
	const fields = "Dir,ImportPath,Name,Standard,DepOnly,GoFiles,CgoFiles,EmbedPatterns,Module"
	out, err := s.Run(ctx, append([]string{"list", "-buildvcs=false", "-json=" + fields}, args...)...)
	var all []Package
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		var p Package
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, p)
	}
	return all, err
}
