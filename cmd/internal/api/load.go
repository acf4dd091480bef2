package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// module is the type-checked source of a module. Its dependencies come from export data
// in the build cache. Unlike go/packages, loading compiles none of the module's own
// packages and tests.
type module struct {
	path     string
	fset     *token.FileSet
	packages []*pkg // sorted by path
	byPath   map[string]*pkg
	info     *types.Info
	external types.Importer
	bodies   bool // function bodies are checked too
	errs     []error

	// deprecated maps the position of a declared name to its deprecation notice.
	deprecated map[token.Pos]string
}

// pkg has the exported fields of "go list -json".
type pkg struct {
	ImportPath, Name, Dir, Export      string
	Module                             struct{ Path string }
	GoFiles, TestGoFiles, XTestGoFiles []string
	Imports, TestImports, XTestImports []string

	types   *types.Package
	checker *types.Checker
	files   []*ast.File
}

// importable reports whether another module can import the package.
func (p *pkg) importable() bool {
	return p.Name != "main" && len(p.GoFiles) > 0 && !strings.Contains(p.ImportPath+"/", "/internal/")
}

// isExample reports whether the package is meant to be copied, and so may change.
func (p *pkg) isExample() bool { return strings.HasPrefix(p.ImportPath, p.Module.Path+"/examples/") }

// load reads the declarations of the module in root. With everything, it also reads
// function bodies and tests.
func load(root string, everything bool) (*module, error) {
	packages, err := goList(root, "-json=ImportPath,Name,Dir,Module,GoFiles,TestGoFiles,XTestGoFiles,Imports,TestImports,XTestImports", "./...")
	if err != nil {
		return nil, err
	}
	if len(packages) == 0 {
		return nil, fmt.Errorf("there are no packages in %s", root)
	}
	m := &module{
		path: packages[0].Module.Path, fset: token.NewFileSet(), packages: packages, byPath: map[string]*pkg{}, bodies: everything,
		info: &types.Info{Uses: map[*ast.Ident]types.Object{}}, deprecated: map[token.Pos]string{},
	}
	for _, p := range packages {
		m.byPath[p.ImportPath] = p
		if !everything {
			p.TestGoFiles, p.XTestGoFiles, p.TestImports, p.XTestImports = nil, nil, nil, nil
		}
	}
	if err := m.findExportData(root); err != nil {
		return nil, err
	}
	for _, p := range packages {
		m.check(p)
	}
	// Tests come last, because those of two packages may import each other's package.
	for _, p := range packages {
		m.add(p, p.checker, p.TestGoFiles)
		m.add(p, m.newChecker(types.NewPackage(p.ImportPath+"_test", "")), p.XTestGoFiles)
	}
	return m, errors.Join(m.errs...)
}

func goList(root string, args ...string) ([]*pkg, error) {
	cmd := exec.Command("go", append([]string{"list", "-tags", "lab,soak"}, args...)...)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = root, &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w: %s", err, &stderr)
	}
	var packages []*pkg
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		p := &pkg{}
		if err := decoder.Decode(p); err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	return packages, nil
}

func (m *module) findExportData(root string) error {
	files := map[string]string{"errors": ""} // without arguments, go list would list root
	for _, p := range m.packages {
		for _, path := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
			if m.byPath[path] == nil {
				files[path] = ""
			}
		}
	}
	listed, err := goList(root, slices.AppendSeq([]string{"-export", "-json=ImportPath,Export"}, maps.Keys(files))...)
	for _, p := range listed {
		files[p.ImportPath] = p.Export
	}
	m.external = importer.ForCompiler(m.fset, "gc", func(path string) (io.ReadCloser, error) { return os.Open(files[path]) })
	return err
}

// Import implements [types.Importer].
func (m *module) Import(path string) (*types.Package, error) {
	p := m.byPath[path]
	if p == nil {
		return m.external.Import(path)
	}
	m.check(p)
	return p.types, nil
}

// check type-checks a package without its tests, once.
func (m *module) check(p *pkg) {
	if p.types == nil {
		p.types = types.NewPackage(p.ImportPath, p.Name)
		p.checker = m.newChecker(p.types)
		m.add(p, p.checker, p.GoFiles)
	}
}

func (m *module) newChecker(p *types.Package) *types.Checker {
	config := &types.Config{Importer: m, IgnoreFuncBodies: !m.bodies, Error: func(err error) { m.errs = append(m.errs, err) }}
	return types.NewChecker(config, m.fset, p, m.info)
}

// add parses and checks files in the package's directory.
func (m *module) add(p *pkg, checker *types.Checker, names []string) {
	var files []*ast.File
	for _, name := range names {
		f, err := parser.ParseFile(m.fset, filepath.Join(p.Dir, name), nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			m.errs = append(m.errs, err)
			continue
		}
		m.findDeprecations(f)
		files = append(files, f)
	}
	if files != nil {
		_ = checker.Files(files) // Config.Error collects the errors
		p.files = append(p.files, files...)
	}
}

func (m *module) findDeprecations(f *ast.File) {
	note := func(doc *ast.CommentGroup, names ...*ast.Ident) {
		if notice := paragraph(doc, "Deprecated: "); notice != "" {
			for _, name := range names {
				m.deprecated[name.Pos()] = notice
			}
		}
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			note(n.Doc, n.Name)
			return false
		case *ast.Field:
			note(n.Doc, n.Names...)
		case *ast.GenDecl:
			for _, spec := range n.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					note(n.Doc, spec.Name)
					note(spec.Doc, spec.Name)
				case *ast.ValueSpec:
					note(n.Doc, spec.Names...)
					note(spec.Doc, spec.Names...)
				}
			}
		}
		return true
	})
}

// paragraph returns the rest of the comment's paragraph that starts with prefix, as one
// line. It is empty if there is none.
func paragraph(doc *ast.CommentGroup, prefix string) string {
	for text := range strings.SplitSeq(doc.Text(), "\n\n") {
		if rest, ok := strings.CutPrefix(text, prefix); ok {
			return strings.Join(strings.Fields(rest), " ")
		}
	}
	return ""
}

func (m *module) isDeprecated(obj types.Object) bool { return m.deprecated[obj.Pos()] != "" }

// short returns an import path relative to the module, if it is in it.
func (m *module) short(path string) string { return strings.TrimPrefix(path, m.path+"/") }
