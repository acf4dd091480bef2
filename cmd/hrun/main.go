// Command hrun configures machines over SSH.
package main

import (
	"os"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

func main() {
	p := cli.Program{Recipes: builtin.Recipes(), Compile: true}
	os.Exit(p.Main())
}
