package recipes

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
)

// sourcePackage stands for the Go files of a directory. Of its tests, it has at most one.
type sourcePackage struct{ dir, test string }

// sourceText is a Go file, and the others of its package.
type sourceText struct {
	name  string
	pkg   sourcePackage
	files map[string][]byte // by name
}

// readSource reads each package once for a job, since the run would take that for a read of the recipe.
func (p *Play) readSource(file string) sourceText {
	name := filepath.Base(file)
	pkg := sourcePackage{dir: program.SourceDir(p.Context(), p.Inventory, file)}
	if isTestFile(name) {
		pkg.test = name
	}
	return sourceText{name, pkg, program.PerJob(p.Context(), pkg, pkg.read)}
}

// userCalls returns the places that add stages, or steps for their first hosts. Built-in recipes do not count.
func (p *Play) userCalls() []program.Caller {
	calls := maps.Clone(program.OutlineOf(p.Context()).Callers)
	for _, s := range p.Stages {
		for _, h := range s.Hosts[:min(len(s.Hosts), 1)] {
			for _, w := range h.Work {
				calls[w.caller] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(calls)), program.Caller.InHrun)
}

// sourceFiles returns the files of the [Play.userCalls].
func (p *Play) sourceFiles() (files []string) {
	for _, call := range p.userCalls() {
		file, _ := call.Position()
		files = append(files, file)
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// sourceDirs implements [program.Outline.SourceDirs].
func (p *Play) sourceDirs() (dirs []string) {
	for _, file := range p.sourceFiles() {
		text := p.readSource(file)
		if len(text.own()) > 0 {
			dirs = append(dirs, text.pkg.dir)
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// read ignores errors, since a program may run without its source.
func (pkg sourcePackage) read() map[string][]byte {
	files := map[string][]byte{}
	entries, _ := os.ReadDir(pkg.dir)
	for _, e := range entries {
		name := e.Name()
		if name == pkg.test || strings.HasSuffix(name, ".go") && !isTestFile(name) {
			files[name], _ = os.ReadFile(filepath.Join(pkg.dir, name))
		}
	}
	return files
}

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

func (t sourceText) own() []byte { return t.files[t.name] }

func (t sourceText) siblings() (all [][]byte) {
	for _, name := range slices.Sorted(maps.Keys(t.files)) {
		if name != t.name {
			all = append(all, t.files[name])
		}
	}
	return all
}
