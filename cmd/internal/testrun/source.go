package main

import (
	"cmp"
	"go/ast"
	"go/build"
	"go/doc"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// source describes the tests declared in the module's Go files.
type source struct {
	tests  []declaration
	racing map[string]bool // all packages; whether the race detector is of use
}

// declaration is a test, fuzz test or example.
type declaration struct {
	pkg  string // its directory, relative to the top of the module
	name string
	kind kind
}

func (d declaration) String() string { return d.pkg + "." + d.name }

// kind is which tests a file belongs to, by its build tags.
type kind int

const (
	plain kind = iota
	lab        // and all that no tag that is known here builds, so that it is missed
	soak
)

// read reads all Go files of the module at root, for whatever system and build
// tags.
func read(root string) (*source, error) {
	s := &source{racing: map[string]bool{}}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		ignored := strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
		if entry.IsDir() {
			if path != root && (ignored || name == "testdata" || name == "vendor") {
				return filepath.SkipDir
			}
			return nil
		}
		if ignored || !strings.HasSuffix(name, ".go") {
			return nil
		}
		return s.add(root, path)
	})
	return s, err
}

func (s *source) add(root, path string) error {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	dir, err := filepath.Rel(root, filepath.Dir(path))
	if err != nil {
		return err
	}
	k, err := kindOf(path)
	if err != nil {
		return err
	}
	pkg := filepath.ToSlash(dir)
	if !strings.HasSuffix(path, "_test.go") {
		if k == plain {
			s.racing[pkg] = s.racing[pkg] || concurrent(file)
		}
		return nil
	}
	if k == plain {
		s.racing[pkg] = s.racing[pkg] || false
	}
	for _, name := range testsOf(file) {
		s.tests = append(s.tests, declaration{pkg, name, k})
	}
	return nil
}

// kindOf returns the first kind of tests whose tags build a file.
func kindOf(path string) (kind, error) {
	for _, k := range []struct {
		kind kind
		tags []string
	}{{plain, nil}, {lab, []string{"lab"}}, {soak, []string{"lab", "soak"}}} {
		with := build.Default
		with.BuildTags = k.tags
		if ok, err := with.MatchFile(filepath.Dir(path), filepath.Base(path)); ok || err != nil {
			return k.kind, err
		}
	}
	return lab, nil
}

// concurrent reports whether a file starts goroutines, or guards against others'.
func concurrent(file *ast.File) (found bool) {
	for _, i := range file.Imports {
		if i.Path.Value == `"sync"` || i.Path.Value == `"sync/atomic"` {
			return true
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			found = true
		case *ast.SelectorExpr: // of sync.WaitGroup and errgroup.Group
			found = found || n.Sel.Name == "Go"
		}
		return !found
	})
	return found
}

// testsOf returns the names of what "go test" runs of a file: examples count if
// they say what they print.
func testsOf(file *ast.File) []string {
	var names []string
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if ok && f.Recv == nil && (takes(f, "Test", "T") || takes(f, "Fuzz", "F")) {
			names = append(names, f.Name.Name)
		}
	}
	for _, e := range doc.Examples(file) {
		if e.Output != "" || e.EmptyOutput {
			names = append(names, "Example"+e.Name)
		}
	}
	return names
}

// takes reports whether a function has the prefix of a test's name and the one
// parameter that belongs to it, such as "Test" and *testing.T.
func takes(f *ast.FuncDecl, prefix, parameter string) bool {
	rest, ok := strings.CutPrefix(f.Name.Name, prefix)
	if first, _ := utf8.DecodeRuneInString(rest); !ok || unicode.IsLower(first) || f.Type.Params.NumFields() != 1 {
		return false
	}
	pointer, ok := f.Type.Params.List[0].Type.(*ast.StarExpr)
	if !ok {
		return false
	}
	selector, ok := pointer.X.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == parameter
}

// packages returns those that the race detector is for, and all others, as arguments of
// "go test".
func (s *source) packages() (racing, others []string) {
	for pkg, races := range s.racing {
		if races {
			racing = append(racing, pkg)
		} else {
			others = append(others, pkg)
		}
	}
	return arguments(racing), arguments(others)
}

// labs returns the packages that have tests against a real cluster, as arguments.
func (s *source) labs(withSoak bool) []string {
	tested := map[string]bool{}
	for _, d := range s.tests {
		if d.kind == lab || d.kind == soak && withSoak {
			tested[d.pkg] = true
		}
	}
	return arguments(slices.Collect(maps.Keys(tested)))
}

// arguments returns the packages as "go test" takes them. It begins with the first: those
// that take longest are not left for the end, when nothing else runs beside them. It leaves
// out the nested module.
func arguments(packages []string) []string {
	packages = slices.DeleteFunc(packages, func(pkg string) bool { return strings.HasPrefix(pkg+"/", nested+"/") })
	longest := []string{
		"runner", "runner/internal/wire", "tasks/packages", "cmd/hrun/clitest", "recipes/vm/virtualbox", "tasks/guard", "tasks/outage",
		"recipes/trials/cluster", "recipes/hapx", "recipes/vrrp", "recipes/vm", "recipes/trials",
	}
	place := func(pkg string) int {
		if i := slices.Index(longest, pkg); i >= 0 {
			return i
		}
		return len(longest)
	}
	slices.SortFunc(packages, func(a, b string) int { return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a, b)) })
	for i := range packages {
		packages[i] = "./" + packages[i]
	}
	return packages
}
