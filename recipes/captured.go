package recipes

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

// checkCaptured returns an error if the build reads a variable that the function of a call of [Host.After] sets.
func (p *Play) checkCaptured(after program.Caller) error {
	file, line := after.Position()
	reads := program.PerBuild(p.Context(), file, func() map[int]captured.Read {
		dir := program.SourceDir(p.Context(), p.Inventory, file)
		source, _ := os.ReadFile(filepath.Join(dir, filepath.Base(file))) // a program may run without its source
		return captured.Find(source)
	})
	read, found := reads[line]
	if !found {
		return nil
	}
	return fmt.Errorf("%s: line %d reads %s before this function of After has set it; add that work inside the function, or use Play.Result in a later stage",
		after.Short(), read.Line, read.Name)
}
