package compile

import (
	"errors"
	"fmt"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
)

// ErrNoRecipe means that a package does not export a recipe.
var ErrNoRecipe = errors.New(`a recipe is a Go package other than main, with a type Recipe that has a Build method; "hrun init DIR" creates one`)

// recipe is a package that exports the type Recipe.
type recipe struct {
	gotool.Package
	summary string
}

func inspect(p gotool.Package) (recipe, error) {
	if p.Name == "main" {
		return recipe{}, fmt.Errorf("%s is a program: run it instead of hrun, after \"go build\". Otherwise, %w", p.ImportPath, ErrNoRecipe)
	}
	set := token.NewFileSet()
	var files []*ast.File
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		file, err := parser.ParseFile(set, filepath.Join(p.Dir, name), nil, parser.ParseComments)
		if err != nil {
			return recipe{}, err
		}
		files = append(files, file)
	}
	docs, err := doc.NewFromFiles(set, files, p.ImportPath)
	if err != nil {
		return recipe{}, err
	}
	for _, t := range docs.Types {
		if t.Name == "Recipe" {
			return recipe{p, strings.TrimSuffix(strings.TrimPrefix(docs.Synopsis(t.Doc), "Recipe "), ".")}, nil
		}
	}
	return recipe{}, fmt.Errorf("package %s has no type Recipe: %w", p.Name, ErrNoRecipe)
}

// mainSource returns the main package. It is compiled against the version of hrun in the
// user's module, so it may only use exported APIs that all such versions have.
func mainSource(recipes []recipe, roles []role, digest string) []byte {
	var imports, list strings.Builder
	for i, r := range recipes {
		fmt.Fprintf(&imports, "import r%d %q\n", i, r.ImportPath)
		fmt.Fprintf(&list, "cli.OfSource[r%d.Recipe](%q, %q, cli.Source{Dir: %q, Digest: %q}),\n", i, r.Name, r.summary, r.Dir, digest)
	}
	for i, r := range roles {
		defaults := "nil"
		if r.defaults {
			defaults = fmt.Sprintf("role%d.Defaults", i)
		}
		fmt.Fprintf(&imports, "import role%d %q\n", i, r.importPath())
		fmt.Fprintf(&list, "cli.OfRole[role%d.Role](%s, cli.Source{Dir: %q, Digest: %q}),\n", i, defaults, r.dir, digest)
	}
	return fmt.Appendf(nil, `package main
import "os"
import "%[1]s/cmd/hrun/builtin"
import "%[1]s/cmd/hrun/cli"
%s
func main() { os.Exit(cli.Main(append(builtin.Recipes(), %s)...)) }
`, gotool.Hrun, &imports, &list)
}
