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
)

// SwitchProgram replaces the process with one that also has the recipes in the named
// directories, and gets the same command line. It returns nil if that is not needed.
func (in *Invocation) SwitchProgram(ctx context.Context, names []string) error {
	dirs := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !catalog.IsPath(name) || catalog.IsPlaybookFile(name) })
	if !in.Config.Catalog.Compile || len(dirs) == 0 {
		return nil
	}
	for _, path := range dirs {
		if err := catalog.CheckSource(path); err != nil {
			return err
		}
	}
	program, cached := compile.Cached(catalog.Dirs(dirs))
	if !cached {
		_ = in.Note("compiling %s", strings.Join(dirs, " "))
		slow := time.AfterFunc(5*time.Second, func() {
			_ = in.Note("the first build also compiles hrun itself, which can take a few minutes; later ones take seconds")
		})
		var err error
		program, err = compile.Build(ctx, catalog.Dirs(dirs))
		if slow.Stop(); errors.Is(err, compile.ErrNoRecipe) {
			return &cmderr.SourceError{Path: strings.Join(dirs, " "), Why: err.Error()}
		} else if err != nil {
			return fmt.Errorf("cannot compile %s: %w", strings.Join(dirs, " "), err)
		}
	}
	return in.replaceProcess(program)
}

func (in *Invocation) replaceProcess(program string) error {
	env := in.Config.Environment
	if env == nil {
		env = os.Environ()
	}
	return fmt.Errorf("starting %s: %w", program, syscall.Exec(program, append([]string{in.Name}, in.Config.Args...), env))
}

// SwitchIfCached is like [Invocation.SwitchProgram], but does not compile, and ignores errors.
func (in *Invocation) SwitchIfCached(names []string) {
	if !in.Config.Catalog.Compile {
		return
	}
	if program, ok := compile.Cached(catalog.Dirs(names)); ok {
		_ = in.replaceProcess(program)
	}
}
