package recipes

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/packagefiles"
)

// sourceText is a Go file, and the others of its package.
type sourceText struct {
	name  string
	pkg   packagefiles.Package
	files packagefiles.Files
}

// readSource reads each package once for a job, since the run would take that for a read of the recipe.
func (p *Play) readSource(file string) sourceText {
	name := filepath.Base(file)
	pkg := packagefiles.Of(program.SourceDir(p.Context(), p.Inventory, file), name)
	return sourceText{name, pkg, program.PerJob(p.Context(), pkg, pkg.Read)}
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
			dirs = append(dirs, text.pkg.Dir)
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

func (t sourceText) own() []byte { return t.files[t.name] }

func (t sourceText) siblings() [][]byte { return t.files.Except(t.name) }
