// Command hrun-temporal distributes hrun's runs over workers, through a Temporal server.
package main

import (
	"os"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/temporalcli"
	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
)

func main() { os.Exit(temporalcli.Main(builtin.Recipes()...)) }
