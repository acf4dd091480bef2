package main

import (
	"cmp"
	"go/ast"
	"go/build"
	"go/doc"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// source describes the tests declared in the module's Go files.
type source struct {
	tests   []declaration
	imports map[string]map[string]bool // of all packages, with their tests: the module's own, as directories

	starts, guards, testsStart map[string]bool // see [source.racing]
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
	s := &source{imports: map[string]map[string]bool{}, starts: map[string]bool{}, guards: map[string]bool{}, testsStart: map[string]bool{}}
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
	if s.imports[pkg] == nil {
		s.imports[pkg] = map[string]bool{}
	}
	isTest := strings.HasSuffix(path, "_test.go")
	for _, i := range file.Imports {
		imported := strings.Trim(i.Path.Value, `"`)
		if own, ok := strings.CutPrefix(imported, module+"/"); ok {
			s.imports[pkg][own] = true
		}
		s.guards[pkg] = s.guards[pkg] || !isTest && (imported == "sync" || imported == "sync/atomic")
	}
	if !isTest {
		s.starts[pkg] = s.starts[pkg] || startsGoroutines(file)
		return nil
	}
	s.testsStart[pkg] = s.testsStart[pkg] || k == plain && startsGoroutines(file)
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

// racing reports whether the race detector is likely to find a fault of a package in its own
// tests: it starts goroutines, or it guards against those of others and its tests start some.
func (s *source) racing(pkg string) bool {
	return s.starts[pkg] || s.guards[pkg] && s.testsStart[pkg]
}

// mayRace reports whether "soak" uses the race detector on a package.
func (s *source) mayRace(pkg string) bool {
	return s.starts[pkg] || s.guards[pkg] || isNested(pkg) || pkg == rebuildTests
}

func startsGoroutines(file *ast.File) (found bool) {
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

// declared returns the tests of the given kinds.
func (s *source) declared(kinds ...kind) []declaration {
	return slices.DeleteFunc(slices.Clone(s.tests), func(d declaration) bool { return !slices.Contains(kinds, d.kind) })
}

// packagesOf returns the packages of the tests. Those that take longest come first, so that they
// are not left for the end, when nothing else runs beside them.
func packagesOf(tests []declaration) (packages []string) {
	longest := []string{
		"runner", rebuildTests, "recipes/playbook", "runner/internal/session/wire", docTests, "tasks/packages", "cmd/hrun/clitest", "files", "recipes/keepalived",
		"recipes/vm/virtualbox", "tasks/guard", "tasks/outage",
		"recipes/hapx", "internal/e2e/cluster", "recipes/vrrp", "internal/e2e", "recipes/vm",
	}
	place := func(pkg string) int {
		if i := slices.Index(longest, pkg); i >= 0 {
			return i
		}
		return len(longest)
	}
	for _, d := range tests {
		packages = append(packages, d.pkg)
	}
	slices.SortFunc(packages, func(a, b string) int { return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a, b)) })
	return slices.Compact(packages)
}

func isNested(pkg string) bool { return strings.HasPrefix(pkg+"/", nested+"/") }

// split returns the items for which a condition is false, and those for which it is true.
func split[T any](items []T, is func(T) bool) (no, yes []T) {
	for _, item := range items {
		if is(item) {
			yes = append(yes, item)
		} else {
			no = append(no, item)
		}
	}
	return no, yes
}
