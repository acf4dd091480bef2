package cmdtree

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
)

// helpText returns the help of a command: what most readers need comes first.
func helpText(cmd *cobra.Command) string {
	if cmd.Flags().Changed(shortHelpFlag) {
		return shortHelpText(cmd)
	}
	description, _, hasCodes := strings.Cut(cmp.Or(cmd.Long, cmd.Short+"."), cmderr.ExitCodes)
	parts := []string{section("Usage", usageLines(cmd)), section("Examples", examples(cmd)), description}
	parts = append(parts, commandSections(cmd)...)
	parts = append(parts, flagSections(cmd)...)
	if hasCodes {
		parts = append(parts, cmderr.ExitCodes)
	}
	if cmd.HasAvailableSubCommands() {
		parts = append(parts, fmt.Sprintf("Run \"%s COMMAND --help\" for the usage of a command.", cmd.CommandPath()))
	}
	return paragraphs(parts...)
}

// paragraphs joins the parts that are not empty.
func paragraphs(parts ...string) string {
	var text []string
	for _, part := range parts {
		part = strings.TrimSpace(part)
		if part != "" {
			text = append(text, part)
		}
	}
	return strings.Join(text, "\n\n") + "\n"
}

// section returns "" if there is no body.
func section(title, body string) string {
	if body == "" {
		return ""
	}
	return title + ":\n" + body
}

// usageLines returns a line for each form in Use, where " | " separates them.
func usageLines(cmd *cobra.Command) (lines string) {
	for form := range strings.SplitSeq(cmd.Use, " | ") {
		_, args, _ := strings.Cut(form, " ")
		if args == "" && cmd.HasAvailableSubCommands() {
			args = "COMMAND"
		}
		lines += "  " + strings.TrimSpace(cmd.CommandPath()+" "+args) + "\n"
	}
	return lines
}

// examples returns the command's own examples, or else those of its ancestors that run it.
func examples(cmd *cobra.Command) (lines string) {
	if cmd.Example != "" {
		return cmd.Example
	}
	for parent := cmd.Parent(); parent != nil && lines == ""; parent = parent.Parent() {
		for line := range strings.Lines(parent.Example) {
			if strings.Contains(strings.TrimSpace(line)+" ", cmd.CommandPath()+" ") {
				lines += line
			}
		}
	}
	return lines
}

// commandSections returns the subcommands. Only those of the root are in groups.
func commandSections(cmd *cobra.Command) (sections []string) {
	rest := slices.DeleteFunc(slices.Clone(cmd.Commands()), func(sub *cobra.Command) bool {
		return !sub.IsAvailableCommand() && sub.Name() != "help"
	})
	title := "Commands"
	for _, g := range commandGroups() {
		var members []*cobra.Command
		members, rest = split(rest, g, (*cobra.Command).Name)
		if members != nil {
			sections = append(sections, section(g.title, commandLines(members)))
			title = "Other commands"
		}
	}
	return append(sections, section(title, commandLines(rest)))
}

func commandLines(commands []*cobra.Command) (lines string) {
	for _, cmd := range commands {
		lines += fmt.Sprintf("  %-*s  %s\n", cmd.NamePadding(), cmd.Name(), cmd.Short)
	}
	return lines
}

// flagSections returns the flags by group. Those in no group are the command's own, and come
// first unless it has common ones.
func flagSections(cmd *cobra.Command) (sections []string) {
	name := func(f *pflag.Flag) string { return f.Name }
	first := commonFlags(cmd.Name())
	common, rest := split(visibleFlags(cmd), first, name)
	for _, g := range flagGroups() {
		var members []*pflag.Flag
		members, rest = split(rest, g, name)
		sections = append(sections, section(g.title+" flags", flagLines(members)))
	}
	if common == nil {
		return slices.Insert(sections, 0, section("Flags", flagLines(rest)))
	}
	sections = slices.Insert(sections, 0, section(first.title+" flags", flagLines(common)))
	return append(sections, section("Other flags", flagLines(rest)))
}

func visibleFlags(cmd *cobra.Command) (all []*pflag.Flag) {
	for _, set := range []*pflag.FlagSet{cmd.LocalFlags(), cmd.InheritedFlags()} {
		set.VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				all = append(all, f)
			}
		})
	}
	return all
}

func flagLines(flags []*pflag.Flag) string {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	set.SortFlags = false
	for _, f := range flags {
		shown := *f
		if f.Value.Type() == "bool" { // pflag adds "[=true|false]" if the value has the method IsBoolFlag
			shown.Value = struct{ pflag.Value }{f.Value}
		}
		set.AddFlag(&shown)
	}
	return set.FlagUsagesWrapped(80)
}
