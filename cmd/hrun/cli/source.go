package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/compile"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Source is the origin of a recipe that hrun has compiled.
type Source struct {
	Dir    string // absolute, without symbolic links
	Digest string // SHA-256 of the program's local source files
}

// OfSource registers the recipe of "hrun apply ./DIR", whose generated main package calls
// it. The defaults are the result of R's method WithDefaults, if it has one.
func OfSource[R any, P interface {
	*R
	recipes.Recipe
}](name, doc string, source Source) Recipe {
	defaults := func() P {
		if r, ok := any(new(R)).(interface{ WithDefaults() R }); ok {
			return new(r.WithDefaults())
		}
		return new(R)
	}
	return Recipe{Name: name, Doc: doc, Defaults: defaults(), source: source, New: func(inv *inventory.Inventory) (recipes.Recipe, error) {
		made := defaults()
		return made, inv.Parameters(name, made)
	}}
}

// isPath tells a directory from a recipe's name, as "go run" does.
func isPath(name string) bool {
	return slices.ContainsFunc([]string{"./", "../", "/"}, func(prefix string) bool { return strings.HasPrefix(name+"/", prefix) }) && name != ""
}

// resolved returns the absolute path without symbolic links, as far as possible.
func resolved(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil && filepath.IsAbs(target) {
		return target
	} else if dir, failed := filepath.EvalSymlinks(whole(".")); err == nil && failed == nil {
		return filepath.Join(dir, target)
	}
	return whole(path)
}

// directories returns the directories among recipe names.
func directories(names []string) (dirs []string) {
	for _, name := range names {
		if isPath(name) {
			dirs = append(dirs, resolved(name))
		}
	}
	return dirs
}

// sourceDirs returns the directories of the named recipes that this program was compiled
// from. An altered plan can name any other, and the variables there can run programs.
func (p *Program) sourceDirs(names []string) []string {
	return slices.DeleteFunc(directories(names), func(dir string) bool {
		return !slices.ContainsFunc(p.Recipes, func(r Recipe) bool { return r.source.Dir == dir })
	})
}

// switchProgram replaces the process with one that also has the recipes in the named
// directories, and gets the same command line. It returns nil if that is not needed.
func (p *Program) switchProgram(ctx context.Context, names []string) error {
	paths := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !isPath(name) })
	if !p.Compile || len(paths) == 0 {
		return nil
	}
	for _, path := range paths {
		if !hasGoFiles(path) {
			return &sourceError{path, notAPackage(path)}
		}
	}
	program, cached := compile.Cached(directories(paths))
	if !cached {
		_ = p.note("compiling %s", strings.Join(paths, " "))
		var err error
		if program, err = compile.Build(ctx, directories(paths)); errors.Is(err, compile.ErrNoRecipe) {
			return &sourceError{strings.Join(paths, " "), err.Error()}
		} else if err != nil {
			return fmt.Errorf("cannot compile %s: %w", strings.Join(paths, " "), err)
		}
	}
	return p.replaceProcess(program)
}

func (p *Program) replaceProcess(program string) error {
	env := p.environment
	if env == nil {
		env = os.Environ()
	}
	return fmt.Errorf("starting %s: %w", program, syscall.Exec(program, append([]string{p.name()}, p.Args...), env))
}

func hasGoFiles(dir string) bool {
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), ".go") })
}

// sourceError reports a path that does not hold a recipe.
type sourceError struct{ path, why string }

func (e *sourceError) Error() string { return fmt.Sprintf("recipe %s: %s", e.path, e.why) }

// notAPackage says what a path without Go files is, and what to do.
func notAPackage(path string) string {
	const create = `"hrun init DIR" creates a recipe`
	exists := func(path string) bool { _, err := os.Stat(path); return err == nil }
	switch extension := filepath.Ext(path); {
	case extension == ".yml" || extension == ".yaml" || exists(path+"/tasks/main.yml"):
		return "hrun runs recipes in Go, not Ansible playbooks or roles; " + create + ", and docs/ansible.md shows how to port them"
	case extension == ".go":
		return "name the package's directory instead of a file"
	case !exists(path):
		return "there is no such directory or plan; " + create
	}
	return "it is not a directory with Go files; " + create
}

// unknownRecipe adds advice for a name that may mean the user's own recipe.
func (p *Program) unknownRecipe(e *UnknownRecipeError) error {
	_, missing := os.Stat(e.Name)
	switch {
	case !p.Compile:
	case hasGoFiles(e.Name):
		return fmt.Errorf("%w\nTo compile and run that directory, write ./%s", e, e.Name)
	case missing == nil:
		return fmt.Errorf("%w\n%s: %s", e, e.Name, notAPackage(e.Name))
	case e.Nearest == "":
		return fmt.Errorf("%w\nName your own recipe by its directory, such as ./site; \"hrun init site\" creates one", e)
	}
	return e
}
