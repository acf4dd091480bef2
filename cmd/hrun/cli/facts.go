package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
	"github.com/hrun-dev/hrun/runner/report/ndjson"
)

// factsFlags are the flags of facts.
type factsFlags struct {
	inventoryFlags
	connectionFlags
	outputFlags
	factTimeout time.Duration
}

func (p *Program) facts() *cobra.Command {
	var f factsFlags
	cmd := &cobra.Command{
		Use:   "facts [PATTERN] -i INVENTORY [FACT...]",
		Short: "Gather and print facts about hosts",
		Long: `Gather facts from the hosts that match a pattern (default all), in one
read-only round trip. By default this gathers every fact except units, which
requires systemd. If a fact fails on a host, the others are still printed.

Facts: ` + factNames() + `

` + exitCodes,
		Example: `  hrun facts -i hosts.yaml
  hrun facts hapx -i hosts.yaml -o json os memory units`,
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) == 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return namesOf(allFacts()), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: p.do(func(ctx context.Context, args []string) error { return p.printFacts(ctx, &f, args) }),
	}
	f.inventoryFlags.add(cmd)
	f.connectionFlags.add(cmd)
	f.outputFlags.add(cmd)
	addFactTimeout(cmd, &f.factTimeout)
	return cmd
}

// addFactTimeout adds --fact-timeout to a command that gathers facts.
func addFactTimeout(cmd *cobra.Command, d *time.Duration) {
	cmd.Flags().DurationVar(d, "fact-timeout", 30*time.Second, "time limit for gathering each fact")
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
				return nil, usagef("unknown fact %q (did you mean %q?)", name, near)
			}
			return nil, usagef("unknown fact %q; \"hrun facts --help\" lists them", name)
		}
		found = append(found, all[i])
	}
	return found, nil
}

func (p *Program) printFacts(ctx context.Context, f *factsFlags, args []string) error {
	pattern := "all"
	if len(args) > 0 {
		pattern, args = args[0], args[1:]
	}
	asked, err := factsNamed(args)
	if err != nil {
		return err
	}
	if f.factTimeout <= 0 {
		return usagef("--fact-timeout %s must be positive", f.factTimeout)
	}
	inv, o, err := p.options(ctx, &f.inventoryFlags, &f.connectionFlags)
	if err != nil {
		return err
	}
	o.FactTimeout = f.factTimeout
	hosts, err := p.client(inv, o).Select(ctx, pattern)
	if err != nil {
		return isFact(pattern, err)
	}
	out := f.factsReporter(p, hosts.Hosts())
	events := &display{out: out, open: func() reporter { return out }, rename: p.renamed}
	err = hosts.Facts(ctx, asked, func(said report.Facts) { out.Facts(time.Now(), said) }, events)
	return errors.Join(err, events.close())
}

// isFact adds a hint if an unmatched host pattern looks like a fact name.
func isFact(pattern string, err error) error {
	if !is[*inventory.NoMatchError](err) {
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

// factsReporter reports facts and unreachable hosts.
type factsReporter interface {
	reporter
	Facts(time.Time, report.Facts)
}

func (f *factsFlags) factsReporter(p *Program, hosts []string) factsReporter {
	if f.json() {
		return jsonReporter{ndjson.New(p.Stdout)}
	}
	return human.New(p.Stdout, f.human(p, human.Options{Hosts: hosts, Whole: true}))
}
