package catalog

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// IsPath tells a directory from a recipe's name, as "go run" does.
func IsPath(name string) bool {
	return slices.ContainsFunc([]string{"./", "../", "/"}, func(prefix string) bool { return strings.HasPrefix(name+"/", prefix) }) && name != ""
}

// Dirs returns the directories among recipe names.
func Dirs(names []string) (dirs []string) {
	for _, name := range names {
		if IsPath(name) && !IsPlaybookFile(name) {
			dirs = append(dirs, paths.Real(name))
		}
	}
	return dirs
}

// SourceDirs returns the directories of the named recipes that this program was compiled
// from. An altered plan can name any other, and the variables there can run programs.
func (c Catalog) SourceDirs(names []string) []string {
	return slices.DeleteFunc(Dirs(names), func(dir string) bool {
		return !slices.ContainsFunc(c.Recipes, func(r Recipe) bool { return r.Dir == dir })
	})
}

func hasGoFiles(dir string) bool {
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), ".go") })
}

// notAPackage says what a path without Go files is, and what to do.
func notAPackage(path string) string {
	const create = `"hrun init DIR" creates a recipe`
	exists := func(path string) bool { _, err := os.Stat(path); return err == nil }
	switch extension := filepath.Ext(path); {
	case exists(path + "/tasks/main.yml"):
		return "it is an Ansible role; name a playbook that uses it"
	case extension == ".go":
		return "name the package's directory instead of a file"
	case !exists(path):
		return "there is no such directory or plan; " + create
	}
	return "it is not a directory with Go files; " + create
}

// unknownRecipe adds advice for a name that may mean the user's own recipe.
func (c Catalog) unknownRecipe(e *cmderr.UnknownRecipeError) error {
	_, missing := os.Stat(e.Name)
	switch {
	case !c.Compile:
	case hasGoFiles(e.Name):
		return fmt.Errorf("%w\nTo compile and run that directory, write ./%s", e, e.Name)
	case missing == nil:
		return fmt.Errorf("%w\n%s: %s", e, e.Name, notAPackage(e.Name))
	case e.Nearest == "":
		return fmt.Errorf("%w\nName your own recipe by its directory, such as ./site; \"hrun init site\" creates one", e)
	}
	return e
}

// CheckSource returns a [*cmderr.SourceError] unless the path is a directory with Go files.
func CheckSource(path string) error {
	if !hasGoFiles(path) {
		return &cmderr.SourceError{Path: path, Why: notAPackage(path)}
	}
	return nil
}
