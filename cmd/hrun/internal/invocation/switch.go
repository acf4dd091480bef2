package invocation

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/compile"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
)

// SwitchProgram replaces the process with one that also has the recipes in the named directories, and the
// Go roles near the named playbooks, and gets the same command line. It returns nil if that is not needed.
func (in *Invocation) SwitchProgram(ctx context.Context, names []string) error {
	return in.SwitchProgramOf(ctx, names, ansiblecfg.Reader{Context: ctx, Getenv: in.Config.Getenv}.Find())
}

// SwitchProgramOf is like [Invocation.SwitchProgram] for the project that has an ansible.cfg, which may be empty.
func (in *Invocation) SwitchProgramOf(ctx context.Context, names []string, config string) error {
	c := in.Config.Catalog
	in.named = names
	if !c.Compile {
		return nil
	}
	dirs := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !catalog.IsPath(name) || c.IsPlaybook(name) })
	for _, path := range dirs {
		if err := catalog.CheckSource(path); err != nil {
			return err
		}
	}
	// It is not known yet which roles the run needs, so one that does not compile is not an error here.
	if roles := in.goRolesNear(ctx, names, config); len(roles) > 0 {
		in.unavailable = in.switchTo(ctx, dirs, roles)
		if ctx.Err() != nil {
			return in.unavailable
		}
	}
	if len(dirs) == 0 {
		return nil
	}
	return in.switchTo(ctx, dirs, nil)
}

func (in *Invocation) switchTo(ctx context.Context, dirs, roles []string) error {
	wanted, shown := compile.Packages{Recipes: catalog.Dirs(dirs), Roles: roles}, strings.Join(append(slices.Clone(dirs), shownPaths(roles)...), " ")
	program, cached := compile.Cached(wanted)
	if !cached {
		_ = in.Note("compiling %s", shown)
		slow := time.AfterFunc(15*time.Second, func() {
			_ = in.Note("if hrun itself is not in Go's build cache yet, this can take a few minutes; later builds take seconds")
		})
		var err error
		program, err = compile.Build(ctx, wanted)
		slow.Stop()
		if errors.Is(err, compile.ErrNoRecipe) {
			return &cmderr.SourceError{Path: strings.Join(dirs, " "), Why: err.Error()}
		} else if err != nil {
			return &compileError{roles, fmt.Errorf("cannot compile %s: %w", shown, err)}
		}
	}
	return in.replaceProcess(program)
}

// compileError is the failure to compile a program that has some roles, or none.
type compileError struct {
	roles []string
	error
}

func (e *compileError) Unwrap() error { return e.error }

func (in *Invocation) replaceProcess(program string) error {
	env := in.Config.Environment
	if env == nil {
		env = os.Environ()
	}
	return fmt.Errorf("starting %s: %w", program, syscall.Exec(program, append([]string{in.Config.Name}, in.Config.Args...), env))
}

// SwitchIfCached is like [Invocation.SwitchProgram], but does not compile, and ignores errors.
func (in *Invocation) SwitchIfCached(names []string) {
	if !in.Config.Catalog.Compile {
		return
	}
	if program, ok := compile.Cached(compile.Packages{Recipes: catalog.Dirs(names)}); ok {
		_ = in.replaceProcess(program)
	}
}
