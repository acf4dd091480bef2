package compile

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
)

// ErrNoRole means that a role's directory has a package that is not a role.
var ErrNoRole = errors.New("a role without tasks/main.yml that has Go files must be a package other than main, with a type Role that has an On method")

// role is a package that exports the type Role.
type role struct {
	dir      string
	defaults bool // it has that function

	root, module string // of its module; root is dir if it has none that requires hrun
	implied      bool   // there is no such go.mod
}

// IsRole reports whether a directory's package may be a role. It is true if the package does not parse.
func IsRole(dir string) bool {
	_, err := inspectRole(dir)
	return !errors.Is(err, ErrNoRole)
}

func inspectRole(dir string) (r role, err error) {
	r.dir = dir
	found := false
	for _, name := range project.GoFiles(dir) {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return r, err
		} else if file.Name.Name == "main" {
			continue
		}
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name == "Defaults" {
				r.defaults = true
			} else if g, ok := d.(*ast.GenDecl); ok {
				for _, spec := range g.Specs {
					t, ok := spec.(*ast.TypeSpec)
					found = found || ok && t.Name.Name == "Role"
				}
			}
		}
	}
	if !found {
		return r, ErrNoRole
	}
	return r, nil
}

// locate finds the role's module. It is implied too if Go could not import the role from the one around
// it, as among Galaxy's roles in vendor/roles.
func (r *role) locate() {
	root, text := moduleAround(r.dir)
	r.root, r.module = root, modfile.ModulePath([]byte(text))
	isImportable := module.CheckImportPath(r.importPath()) == nil && !slices.Contains(strings.Split(r.within(), "/"), "vendor")
	if r.module == "" || !strings.Contains(text, gotool.Hrun) || !isImportable {
		r.root, r.module = r.dir, ""
		r.implied = true
	}
}

// within returns the role's directory relative to its module.
func (r role) within() string {
	within, _ := filepath.Rel(r.root, r.dir) // both are absolute
	return filepath.ToSlash(within)
}

func (r role) importPath() string { return path.Join(r.module, r.within()) }

// moduleAround returns the nearest directory that has a go.mod, and that file's text. It skips one that
// another user has left in a directory such as /tmp.
func moduleAround(dir string) (root, text string) {
	for last := ""; dir != last; last, dir = dir, filepath.Dir(dir) {
		file := filepath.Join(dir, "go.mod")
		if text, err := os.ReadFile(file); err == nil && !fileowner.Planted(file) {
			return dir, string(text)
		}
	}
	return "", ""
}

// findRoles inspects the roles, and chooses the module to build in if no recipe has.
func (b *builder) findRoles(dirs []string) error {
	for _, dir := range dirs {
		r, err := inspectRole(dir)
		if err != nil {
			return err
		}
		r.locate()
		if b.home == "" && !r.implied {
			b.home = dir
		}
		b.roles = append(b.roles, r)
	}
	return nil
}

// withRolePaths makes the paths of roles absolute in an error of go, which has them relative to where it runs.
func (b *builder) withRolePaths(err error) error {
	for _, r := range b.roles {
		if from, _ := filepath.Rel(b.home, r.dir); err != nil && strings.HasPrefix(from, "..") && strings.Contains(err.Error(), "\n"+from+"/") {
			err = errors.New(strings.ReplaceAll(err.Error(), "\n"+from+"/", "\n"+r.dir+"/"))
		}
	}
	return err
}
