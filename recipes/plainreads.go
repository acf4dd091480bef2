package recipes

import (
	"go/token"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/filetrace"
	"github.com/hrun-dev/hrun/recipes/internal/packagefiles"
)

// plainReads returns the paths of each read in a package, if its source shows them all.
func (p *Play) plainReads(text sourceText, isRecipe func(typeName string) bool) map[token.Pos][]string {
	type readsOf packagefiles.Package
	reads := program.PerJob(p.Context(), readsOf(text.pkg), func() []filetrace.PlainRead { return filetrace.PlainReads(text.files) })
	known := map[token.Pos][]string{}
	for _, r := range reads {
		if paths := r.Paths(filetrace.Inputs{Dir: text.pkg.Dir, Fields: p.fieldValues, IsRecipe: isRecipe}); paths != nil {
			known[r.At] = paths
		}
	}
	return known
}

func (p *Play) hasRecipe(pkg, typeName string) bool {
	return slices.ContainsFunc(p.built, func(r builtRecipe) bool {
		t := structOf(r.Recipe).Type()
		return t.PkgPath() == pkg && t.Name() == typeName
	})
}

// readPaths implements [program.Outline.ReadPaths].
func (p *Play) readPaths() (all []string) {
	anyType := func(string) bool { return true } // a needless path does no harm
	for _, file := range p.sourceFiles() {
		for _, paths := range p.plainReads(p.readSource(file), anyType) {
			all = append(all, paths...)
		}
	}
	return all
}

// unchangedReads returns the places of those reads whose files are all unchanged, in order. If none of them
// exists, the build has read some other file.
func (p *Play) unchangedReads(pkg string, text sourceText, unchanged map[string]bool) (places []token.Pos) {
	if len(unchanged) == 0 {
		return nil
	}
	isRecipe := func(typeName string) bool { return p.hasRecipe(pkg, typeName) }
	for at, paths := range p.plainReads(text, isRecipe) {
		if !slices.ContainsFunc(paths, func(path string) bool { return !unchanged[path] }) && slices.ContainsFunc(paths, isPresent) {
			places = append(places, at)
		}
	}
	slices.Sort(places)
	return places
}

func isPresent(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
