package temporalcli_test

import (
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/temporalcli"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// Programs rely on these exports, and api.txt does not cover this module. Add lines here, but
// never change or remove one.
var (
	_ func(...cli.Recipe) int = temporalcli.Main
	_ func(*cli.Program) int  = temporalcli.MainOf
)
