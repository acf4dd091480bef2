// Command hrun configures machines over SSH.
package main

import (
	"os"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

func main() { os.Exit(cli.Main(builtin()...)) }
