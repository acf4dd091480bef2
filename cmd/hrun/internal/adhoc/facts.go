package adhoc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// factsFlags are the flags of facts.
type factsFlags struct {
	inventory   flags.Inventory
	connection  flags.Connection
	output      output.Flags
	factTimeout time.Duration
}

// FactsCommand returns "hrun facts".
func FactsCommand() *cobra.Command {
	var f factsFlags
	cmd := &cobra.Command{
		Use:   "facts [PATTERN] -i INVENTORY [FACT...]",
		Short: "Gather and print facts about hosts",
		Long: `Gather facts from the hosts that match a pattern (default all), in one
read-only round trip. By default this gathers every fact except units, which
requires systemd. If a fact fails on a host, the others are still printed.

Facts: ` + factNames() + `

` + cmderr.ExitCodes,
		Example: `  hrun facts -i hosts.yaml
  hrun facts hapx -i hosts.yaml -o json os memory units`,
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) == 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return namesOf(allFacts()), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
			return printFacts(ctx, in, &f, args)
		}),
	}
	f.inventory.Register(cmd)
	f.connection.Register(cmd)
	f.output.Register(cmd)
	flags.AddFactTimeout(cmd, &f.factTimeout)
	return cmd
}

func allFacts() []facts.Described { return append(facts.BuiltIn(), facts.Special()...) }

func namesOf(all []facts.Described) []string {
	names := make([]string, len(all))
	for i, f := range all {
		names[i] = f.Name
	}
	return names
}

// factNames returns the fact names, wrapped for the help text.
func factNames() string {
	text, column := "", len("Facts: ")
	for i, name := range namesOf(allFacts()) {
		switch {
		case i == 0:
		case column+len(name) > 76:
			text, column = text+",\n       ", len("Facts: ")
		default:
			text, column = text+", ", column+2
		}
		text, column = text+name, column+len(name)
	}
	return text
}

// factsNamed returns the named facts, or by default those that all hosts support.
func factsNamed(names []string) ([]facts.Described, error) {
	if len(names) == 0 {
		return facts.BuiltIn(), nil
	}
	all := allFacts()
	var found []facts.Described
	for _, name := range names {
		i := slices.IndexFunc(all, func(f facts.Described) bool { return f.Name == name })
		if i < 0 {
			if near := inventory.Nearest(name, namesOf(all)); near != "" {
				return nil, cmderr.Usagef("unknown fact %q (did you mean %q?)", name, near)
			}
			return nil, cmderr.Usagef("unknown fact %q; \"hrun facts --help\" lists them", name)
		}
		found = append(found, all[i])
	}
	return found, nil
}

func printFacts(ctx context.Context, in *invocation.Invocation, f *factsFlags, args []string) error {
	pattern := "all"
	if len(args) > 0 {
		pattern, args = args[0], args[1:]
	}
	wanted, err := factsNamed(args)
	if err != nil {
		return err
	}
	if f.factTimeout <= 0 {
		return cmderr.Usagef("--fact-timeout %s must be positive", f.factTimeout)
	}
	f.inventory.Need = varsplugins.ForLogins
	inv, o, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	o.FactTimeout = f.factTimeout
	hosts, err := runner.New(inv, in.Config.Adjust(o)).Select(ctx, pattern)
	if err != nil {
		return withFactHint(pattern, err)
	}
	out := f.output.AdHoc(in, hosts.Hosts())
	events := output.Opened(out, in.WithName)
	err = hosts.Facts(ctx, wanted, func(gathered report.Facts) { out.Facts(time.Now(), gathered) }, events)
	return errors.Join(err, events.Close())
}

// withFactHint adds a hint if an unmatched host pattern looks like a fact name.
func withFactHint(pattern string, err error) error {
	if !cmderr.Is[*inventory.NoMatchError](err) {
		return err
	}
	near := inventory.Nearest(pattern, namesOf(allFacts()))
	if slices.Contains(namesOf(allFacts()), pattern) {
		near = pattern
	}
	if near != "" {
		return fmt.Errorf("%w; the first argument is a host pattern (did you mean \"hrun facts all %s\"?)", err, near)
	}
	return err
}
