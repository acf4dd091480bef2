package recipes

import (
	"path/filepath"
	"runtime"

	"github.com/hrun-dev/hrun/internal/program"
)

// Path returns the path of a file on the control node, given relative to the Go file that calls
// it. So a recipe and its test find the same file, wherever they are started:
//
//	source, err := file.Local(p.Path("files/app.tar.gz"))
//
// A program that was built with -trimpath looks for its module around the inventory, the working
// directory and its executable, in that order. Without its source, a program looks next to its
// executable instead. An absolute path is returned as it is.
func (p *Play) Path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	_, source, _, _ := runtime.Caller(1)
	return filepath.Join(program.SourceDir(p.Context(), p.Inventory, source), name)
}
