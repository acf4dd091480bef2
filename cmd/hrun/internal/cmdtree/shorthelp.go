package cmdtree

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// shortHelpFlag is the long name of -h, since pflag has no flag without one.
const shortHelpFlag = "short-help"

// addShortHelp makes -h print a summary, if the command has common flags.
func addShortHelp(cmd *cobra.Command) {
	if commonFlags(cmd.Name()) == (group{}) {
		return
	}
	set := cmd.Flags()
	set.Bool("help", false, "show this help; -h shows only the common flags")
	set.BoolFuncP(shortHelpFlag, "h", "", func(value string) error { return set.Set("help", value) })
	set.Lookup(shortHelpFlag).Hidden = true
}

// shortHelpText returns the usage, the first paragraph of the description, and the common flags.
func shortHelpText(cmd *cobra.Command) string {
	summary, _, _ := strings.Cut(cmd.Long, "\n\n")
	common, _ := split(visibleFlags(cmd), commonFlags(cmd.Name()), func(f *pflag.Flag) string { return f.Name })
	return paragraphs(
		section("Usage", usageLines(cmd)), section("Examples", examples(cmd)), summary, section("Common flags", flagLines(common)),
		fmt.Sprintf("Run \"%s --help\" for all flags, and for the exit codes.", cmd.CommandPath()),
	)
}
