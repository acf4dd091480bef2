package compile

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/fileowner"
)

// ErrNoRole means that a role's directory has a package that is not a role.
var ErrNoRole = errors.New("a role without tasks/main.yml that has Go files must be a package other than main, with a type Role that has an On method")

// role is a package that exports the type Role.
type role struct {
	dir, importPath string
	defaults        bool // it has that function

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

// locate finds the role's module. Without one, it becomes the n-th implied module.
func (r *role) locate(n int) {
	root, text := moduleAround(r.dir)
	r.module = modulePath(text)
	if r.module == "" || !strings.Contains(text, gotool.Hrun) {
		root, r.module, r.implied = r.dir, fmt.Sprint("hrun.invalid/role", n), true
	}
	within, _ := filepath.Rel(root, r.dir) // both are absolute
	r.root, r.importPath = root, path.Join(r.module, filepath.ToSlash(within))
}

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

func modulePath(goMod string) string {
	for line := range strings.Lines(goMod) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == "module" {
			return strings.Trim(words[1], `"`)
		}
	}
	return ""
}

// findRoles inspects the roles, and chooses the module to build in if no recipe has.
func (b *builder) findRoles(dirs []string) error {
	for i, dir := range dirs {
		r, err := inspectRole(dir)
		if err != nil {
			return err
		}
		r.locate(i)
		if b.home == "" && !r.implied {
			b.home = dir
		}
		b.roles = append(b.roles, r)
	}
	return nil
}

// linkRoles returns what go.mod needs for the roles that are outside its module.
func (b *builder) linkRoles() (lines string, err error) {
	linked := map[string]bool{filepath.Dir(b.env.GOMOD): true}
	for i, r := range b.roles {
		if linked[r.root] {
			continue
		}
		linked[r.root] = true
		lines += fmt.Sprintf("\nrequire %q v0.0.0\nreplace %[1]q => %q\n", r.module, r.root)
		if r.implied {
			name := b.path(fmt.Sprint("role", i, ".mod"))
			b.overlay[filepath.Join(r.root, "go.mod")] = name
			err = errors.Join(err, os.WriteFile(name, []byte("module "+r.module+"\n"+goVersion), 0o600))
		}
	}
	return lines, err
}

const goVersion = "go 1.26.0\n"

// implyModule makes the scratch directory the module of roles that have none. It uses the hrun that
// this program was built from.
func (b *builder) implyModule() error {
	version, clone := gotool.OwnModule()
	mod, sums := "module hrun.invalid/main\n"+goVersion+"require "+gotool.Hrun+" ", []byte{}
	switch {
	case clone != "":
		mod += fmt.Sprintf("v0.0.0\nreplace %s => %q\n", gotool.Hrun, clone)
		sums, _ = os.ReadFile(filepath.Join(clone, "go.sum")) // go looks up missing checksums
	case version != "":
		mod += version + "\n"
	default:
		return fmt.Errorf("the project has no go.mod that requires hrun, and this build of hrun cannot be downloaded as a module; set %s to a clone of hrun", gotool.CloneVariable)
	}
	b.home, b.flags, b.env.GOMOD = b.scratch, []string{"-mod=mod"}, b.path("go.mod")
	lines, err := b.linkRoles()
	return errors.Join(err, os.WriteFile(b.path("go.mod"), []byte(mod+lines), 0o600), os.WriteFile(b.path("go.sum"), sums, 0o600))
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
