package recipes

import (
	"go/token"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/filetrace"
)

// plainReads returns the paths of each read in a package, if its source shows them all.
func (p *Play) plainReads(text sourceText) map[token.Pos][]string {
	type readsOf sourcePackage
	reads := program.PerJob(p.Context(), readsOf(text.pkg), func() []filetrace.PlainRead { return filetrace.PlainReads(text.files) })
	known := map[token.Pos][]string{}
	for _, r := range reads {
		if paths := r.Paths(filetrace.Inputs{Dir: text.pkg.dir, Fields: p.fieldValues, IsRecipe: p.hasRecipe}); paths != nil {
			known[r.At] = paths
		}
	}
	return known
}

func (p *Play) hasRecipe(typeName string) bool {
	return slices.ContainsFunc(p.built, func(r builtRecipe) bool { return structOf(r.Recipe).Type().Name() == typeName })
}

// readPaths implements [program.Outline.ReadPaths].
func (p *Play) readPaths() (all []string) {
	for _, file := range p.sourceFiles() {
		for _, paths := range p.plainReads(p.readSource(file)) {
			all = append(all, paths...)
		}
	}
	return all
}

// unchangedReads returns the places of those reads whose files are all unchanged, in order.
func (p *Play) unchangedReads(text sourceText, unchanged map[string]bool) (places []token.Pos) {
	if len(unchanged) == 0 {
		return nil
	}
	for at, paths := range p.plainReads(text) {
		if !slices.ContainsFunc(paths, func(path string) bool { return !unchanged[path] }) {
			places = append(places, at)
		}
	}
	slices.Sort(places)
	return places
}
