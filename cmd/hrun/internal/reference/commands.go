package reference

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// exitHeading starts the table at the end of several help texts.
const exitHeading = "Exit codes:"

func (g *generator) root() *cobra.Command {
	root := (&cli.Program{Compile: true, Recipes: g.recipes}).Command()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	return root
}

// commands returns an index of the commands, a section for each, and one for the flags that
// several have.
func (g *generator) commands() string {
	all := g.root().Commands()
	users := map[string][]string{} // the commands that have a flag's row
	for _, cmd := range all {
		for _, flag := range flags(cmd) {
			if !slices.Contains(users[flag], cmd.Name()) {
				users[flag] = append(users[flag], cmd.Name())
			}
		}
	}
	index, sections := header("Command", "Purpose"), ""
	for _, cmd := range all {
		index += row(fmt.Sprintf("[%[1]s](#%[1]s)", cmd.Name()), escape(cmd.Short))
		help, _, _ := strings.Cut(cmp.Or(cmd.Long, cmd.Short+"."), exitHeading)
		sections += fmt.Sprintf("\n## %s\n\n```text\nUsage: %s\n\n%s\n```\n", cmd.Name(), cmd.UseLine(), strings.TrimSpace(help))
		if cmd.HasSubCommands() {
			sections += "\n" + header("Subcommand", "Purpose") + subcommands(cmd, "")
		}
		own, shares := "", false
		for _, flag := range flags(cmd) {
			if len(users[flag]) > 1 {
				shares = true
			} else if !strings.Contains(own, flag) { // subcommands repeat some
				own += flag
			}
		}
		if own != "" {
			sections += "\n" + header("Flag", "Description") + own
		}
		if shares {
			sections += "\nSee also [shared flags](#shared-flags).\n"
		}
	}
	return index + sections + sharedFlags(users)
}

// sharedFlags returns a table for each set of commands that have flags in common, the largest first.
func sharedFlags(users map[string][]string) string {
	tables := map[string]string{}
	for _, flag := range slices.Sorted(maps.Keys(users)) {
		if len(users[flag]) > 1 {
			tables[strings.Join(users[flag], ", ")] += flag
		}
	}
	text := "\n## Shared flags\n"
	for _, commands := range slices.SortedFunc(maps.Keys(tables), func(a, b string) int {
		return cmp.Or(strings.Count(b, ",")-strings.Count(a, ","), strings.Compare(a, b))
	}) {
		text += "\n### " + commands + "\n\n" + header("Flag", "Description") + tables[commands]
	}
	return text
}

func subcommands(parent *cobra.Command, prefix string) (rows string) {
	for _, cmd := range parent.Commands() {
		rows += row(code(prefix+cmd.Use), escape(cmd.Short)) + subcommands(cmd, prefix+cmd.Name()+" ")
	}
	return rows
}

// flags returns a row for each flag of the command and its subcommands.
func flags(cmd *cobra.Command) (rows []string) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden || f.Name == "help" {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		if f.NoOptDefVal != "" { // a switch or a counter
			value = ""
		}
		name := code(strings.TrimSpace("--" + f.Name + " " + value))
		if f.Shorthand != "" {
			name += ", " + code("-"+f.Shorthand)
		}
		if !slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue) {
			usage += " (default " + f.DefValue + ")"
		}
		rows = append(rows, row(name, escape(usage)))
	})
	for _, sub := range cmd.Commands() {
		rows = append(rows, flags(sub)...)
	}
	return rows
}

// exitCodes returns the table of "hrun --help" as Markdown.
func (g *generator) exitCodes() string {
	_, text, _ := strings.Cut(g.root().Long, exitHeading)
	table := header("Code", "Meaning")
	for _, m := range regexp.MustCompile(`(?m)^ +(\d+)  (.*(?:\n {7}.*)*)`).FindAllStringSubmatch(text, -1) {
		table += row(m[1], m[2])
	}
	return table
}
