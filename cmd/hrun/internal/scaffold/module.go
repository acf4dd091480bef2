package scaffold

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

//go:embed templates
var templates embed.FS

// module is the data of the templates. It has either Version or Clone.
type module struct {
	Name    string // of the package, and so of the recipe
	Version string // of hrun, to download
	Clone   string // path of a clone of hrun to build against, as go.mod has it
}

// RecordSetting returns the line of the inventory that turns the host record on.
func (m module) RecordSetting() string { return recordSetting(m.Name) }

// origin says where a new module can get hrun from.
type origin struct {
	version string // of this program
	program string // its path; may be empty
	clone   string // as the user has named it; may be empty
	movable bool   // the module will be moved, so a relative path would break
}

// content returns the files of a new module, besides go.mod and go.sum.
type content func(module) ([]file, error)

func noFiles(module) ([]file, error) { return nil, nil }

// createModule creates a module in dir. Unless the user has named a clone, it prefers the
// published version, which works on any machine, to the clone that contains the program.
func createModule(ctx context.Context, dir string, from origin, content content) (module, error) {
	m := module{Name: packageName(paths.Abs(dir))}
	clone := gotool.CloneAround(from.program)
	switch {
	case from.clone != "":
		clone = gotool.CloneAround(paths.Abs(from.clone))
		if clone == "" {
			return m, cmderr.Usagef("%s is not a clone of hrun; name one with --clone or $%s", from.clone, gotool.CloneVariable)
		}
	case !strings.ContainsAny(from.version, "(+"): // not "(devel)" or "+dirty"
		published := module{Name: m.Name, Version: from.version}
		err := published.create(ctx, dir, content)
		if !cmderr.Is[*downloadError](err) {
			return published, err
		}
		if clone == "" {
			return m, fmt.Errorf("%w\nIf hrun %s is not published, or this machine is offline, pass --clone with a clone of hrun", err, from.version)
		}
	case clone == "":
		return m, cmderr.Usagef("this build of hrun cannot be downloaded as a module; pass --clone with the directory that it was built from")
	}
	m.Clone = clone
	if !filepath.IsAbs(from.clone) && !from.movable {
		m.Clone = relative(dir, clone)
	}
	return m, m.create(ctx, dir, content)
}

// downloadError means that the go command could not resolve the module's dependencies.
type downloadError struct{ error }

func (e *downloadError) Error() string {
	return `nothing was created, because "go mod tidy" failed: ` + e.error.Error()
}

// render returns the files that have these templates.
func (m module) render(names ...string) (all []file, err error) {
	for _, name := range names {
		text, err := files.RenderFS(templates, "templates/"+name+".tmpl", m)
		if err != nil {
			return nil, err
		}
		all = append(all, file{name, text})
	}
	return all, nil
}

// create writes the files and resolves the dependencies, or else leaves nothing behind.
func (m module) create(ctx context.Context, dir string, content content) error {
	mod, err := m.render("go.mod")
	if err != nil {
		return err
	}
	others, err := content(m)
	if err != nil {
		return err
	}
	undo, err := create(dir, slices.Concat(mod, others, []file{{name: "go.sum"}})) // which the go command fills
	if err != nil {
		return err
	}
	if _, err = gotool.Run(ctx, paths.Real(dir), "mod", "tidy"); err == nil {
		return nil
	}
	undo()
	switch {
	case errors.Is(err, gotool.ErrNoGo):
		return fmt.Errorf("%w. The built-in recipes need no Go: start with \"hrun init --example hapx\"", err)
	case ctx.Err() != nil:
		return err
	}
	return &downloadError{err}
}

func packageName(dir string) string {
	name := regexp.MustCompile(`[^a-z0-9]`).ReplaceAllString(strings.ToLower(filepath.Base(dir)), "")
	if !token.IsIdentifier(name) || name == "main" {
		return "site"
	}
	return name
}

// relative returns the path from dir, which need not exist yet, to a clone. It starts with
// ./ or ../, as go.mod requires.
func relative(dir, clone string) string {
	existing, missing := dir, ""
	for isMissing(existing) && existing != filepath.Dir(existing) {
		existing, missing = filepath.Dir(existing), filepath.Join(filepath.Base(existing), missing)
	}
	path, err := filepath.Rel(filepath.Join(paths.Real(existing), missing), paths.Real(clone))
	switch {
	case err != nil:
		return clone
	case strings.HasPrefix(path+"/", "../"):
		return path
	}
	return "./" + path
}
