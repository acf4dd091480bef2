package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
)

// flagGroup is a heading in the help, with the names of its flags in their order.
type flagGroup struct{ title, names string }

// flagGroups lists the flags that belong together in any command. The others are shown
// first, under "Flags".
func flagGroups() []flagGroup {
	return []flagGroup{
		{"Inventory", "inventory extra-vars playbook-dir vault-password-file vault-id ask-vault-pass"},
		{"Selection", "limit tags skip-tags stage prune prune-path"},
		{"Preview", "check diff exit-code accept assert-idempotent list-hosts list-tasks list-tags syntax-check"},
		{"Input", "stdin no-stdin"},
		{"Module", "module-name args"},
		{"Output", "output raw verbose no-color report"},
		{"Execution", "forks serial max-fail-percentage retries lock-wait task-timeout fact-timeout refuse-edited undo-on-lockout lockout-timeout no-login-test"},
		{"Connection", "user private-key ask-pass jump ssh-config host-key-checking connection timeout"},
		{"Privilege escalation", "become become-user become-method ask-become-pass become-password-file"},
		{"Playbook", "start-at-task step force-handlers flush-cache legacy-values list-differences"},
	}
}

// helpText returns the help of a command: what most readers need comes first.
func helpText(cmd *cobra.Command) string {
	description, _, hasCodes := strings.Cut(cmp.Or(cmd.Long, cmd.Short+"."), cmderr.ExitCodes)
	parts := []string{section("Usage", usageLines(cmd)), section("Examples", examples(cmd)), description, section("Commands", commandLines(cmd))}
	parts = append(parts, flagSections(cmd)...)
	if hasCodes {
		parts = append(parts, cmderr.ExitCodes)
	}
	if cmd.HasAvailableSubCommands() {
		parts = append(parts, fmt.Sprintf("Run \"%s COMMAND --help\" for the usage of a command.", cmd.CommandPath()))
	}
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

func commandLines(cmd *cobra.Command) (lines string) {
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() || sub.Name() == "help" {
			lines += fmt.Sprintf("  %-*s  %s\n", sub.NamePadding(), sub.Name(), sub.Short)
		}
	}
	return lines
}

// flagSections returns the flags by group. A group needs two flags: one alone may have
// another meaning, as --user has for a certificate.
func flagSections(cmd *cobra.Command) []string {
	var rest []*pflag.Flag
	for _, set := range []*pflag.FlagSet{cmd.LocalFlags(), cmd.InheritedFlags()} {
		set.VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				rest = append(rest, f)
			}
		})
	}
	var sections []string
	for _, g := range flagGroups() {
		var members []*pflag.Flag
		for name := range strings.FieldsSeq(g.names) {
			if i := slices.IndexFunc(rest, func(f *pflag.Flag) bool { return f.Name == name }); i >= 0 {
				members = append(members, rest[i])
			}
		}
		if len(members) > 1 {
			rest = slices.DeleteFunc(rest, func(f *pflag.Flag) bool { return slices.Contains(members, f) })
			sections = append(sections, section(g.title+" flags", flagLines(members)))
		}
	}
	return slices.Insert(sections, 0, section("Flags", flagLines(rest)))
}

func flagLines(flags []*pflag.Flag) string {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	set.SortFlags = false
	for _, f := range flags {
		set.AddFlag(f)
	}
	return set.FlagUsagesWrapped(80)
}
