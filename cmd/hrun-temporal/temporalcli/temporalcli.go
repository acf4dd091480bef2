// Package temporalcli implements the command line of hrun-temporal. Use it to build a program
// with your own recipes, and run that program as the client and as every worker:
//
//	func main() { os.Exit(temporalcli.Main(cli.Of("site", "all of our site", site.Recipe{}))) }
package temporalcli

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/cmdtree"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// Main runs the process's command line and returns the exit status.
func Main(recipes ...cli.Recipe) int { return MainOf(&cli.Program{Recipes: recipes}) }

// MainOf is like [Main], but uses a program's settings, apart from Args and Compile. A worker
// calls its functions from several runs at once.
func MainOf(p *cli.Program) int {
	own := *p
	own.Name, own.Args = cmp.Or(p.Name, filepath.Base(os.Args[0])), os.Args[1:]
	return cmdtree.Main(own)
}
