// Package packagefiles reads the source of the package that a call in a recipe belongs to.
package packagefiles

import (
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Package stands for the Go files of a directory. It includes at most one test file.
type Package struct {
	Dir  string
	test string
}

// Of returns the package of a file, given its directory and its name.
func Of(dir, name string) Package {
	if isTest(name) {
		return Package{dir, name}
	}
	return Package{Dir: dir}
}

// Files is the text of a package's files, by their names.
type Files map[string][]byte

// Read ignores errors, since a program may run without its source. An external test is a package
// of its own, so it comes without the directory's other files.
func (p Package) Read() Files {
	files := Files{}
	read := func(name string) { files[name], _ = os.ReadFile(filepath.Join(p.Dir, name)) }
	if p.test != "" {
		read(p.test)
		if isExternal(files[p.test]) {
			return files
		}
	}
	entries, _ := os.ReadDir(p.Dir)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".go") && !isTest(e.Name()) {
			read(e.Name())
		}
	}
	return files
}

// Except returns the text of all files but one, in the order of their names.
func (f Files) Except(name string) (others [][]byte) {
	for _, other := range slices.Sorted(maps.Keys(f)) {
		if other != name {
			others = append(others, f[other])
		}
	}
	return others
}

func isTest(name string) bool { return strings.HasSuffix(name, "_test.go") }

func isExternal(test []byte) bool {
	file, err := parser.ParseFile(token.NewFileSet(), "", string(test), parser.PackageClauseOnly)
	return err == nil && strings.HasSuffix(file.Name.Name, "_test")
}
