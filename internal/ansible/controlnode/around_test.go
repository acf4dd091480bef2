package controlnode

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// reading matches the ways to read the control node without a [Reader], or with one that has no guard.
var reading = regexp.MustCompile(`^(` +
	`os\.(Open|OpenFile|OpenRoot|OpenInRoot|DirFS|ReadFile|ReadDir|Readlink|Stat|Lstat|Getenv|LookupEnv|Environ|ExpandEnv)|` +
	`(unix|syscall)\.(Open|Stat|Lstat|Getenv|Environ)|filepath\.(Glob|Walk|WalkDir)|exec\.Command(Context)?|` +
	`input\.(File|Program)|paths\.First\w+|pypath\.Files|controlnode\.Reader\{\}|\.Inspect(YAML)?)$`)

// notInRuns are the packages that no value of a task comes from.
var notInRuns = []string{"controlnode", "checkout", "explain", "lacking", "lint", "moduledoc", "playbooktest", "scratchtest", "filtertest", "testdata"}

// A saved plan can hold its run only to what is read through a Reader. Use one, or list the
// exception with its reason.
func TestNothingReadsAroundTheReader(t *testing.T) {
	found := map[string]bool{}
	for _, root := range []string{"..", "../../jinja", "../../pycompat", "../../hosttask", "../../config/varsplugins", "../../config/ansiblecore/python"} {
		err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case e.IsDir() && slices.Contains(notInRuns, e.Name()):
				return fs.SkipDir
			case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
				return nil
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err == nil {
				findReads(file, found)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	listed, err := os.ReadFile("testdata/exceptions.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(listed)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		if !found[line] {
			t.Errorf("testdata/exceptions.txt lists what is gone: %s", line)
		}
		delete(found, line)
	}
	for _, read := range slices.Sorted(maps.Keys(found)) {
		t.Errorf("this reads the control node without a Reader: %s", read)
	}
}

// findReads adds a line with the package, the function and what it uses.
func findReads(file *ast.File, found map[string]bool) {
	for _, d := range file.Decls {
		in := "(variable)"
		if f, ok := d.(*ast.FuncDecl); ok {
			in = f.Name.Name
		}
		ast.Inspect(d, func(n ast.Node) bool {
			for _, name := range namesOf(n) {
				if reading.MatchString(name) {
					found[file.Name.Name+" "+in+" "+name] = true
				}
			}
			return true
		})
	}
}

// namesOf returns the forms of a node that reading can match.
func namesOf(n ast.Node) (names []string) {
	switch n := n.(type) {
	case *ast.CompositeLit:
		for _, name := range namesOf(n.Type) {
			if len(n.Elts) == 0 {
				names = append(names, name+"{}")
			}
		}
	case *ast.SelectorExpr:
		names = append(names, "."+n.Sel.Name)
		if pkg, ok := n.X.(*ast.Ident); ok {
			names = append(names, pkg.Name+"."+n.Sel.Name)
		}
	}
	return names
}
