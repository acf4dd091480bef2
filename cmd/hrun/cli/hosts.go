package cli

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/inventory"
)

// hostsFlags are the flags of inventory.
type hostsFlags struct {
	inventoryFlags
	list, graph          bool
	host                 string
	explain, showSecrets bool
}

func (p *Program) inventory() *cobra.Command {
	var f hostsFlags
	cmd := &cobra.Command{
		Use:   "inventory [PATTERN] -i INVENTORY",
		Short: "Print an inventory's hosts, groups and variables",
		Long: `Print the names of the hosts that match a pattern (default all), without
contacting them.

--list, --graph and --host print what ansible-inventory prints, except that
secrets are masked. As in every command, the templates of connection variables
other than passwords are evaluated, which runs their lookups. --explain
evaluates all templates of the host.

` + exitCodes,
		Example: `  hrun inventory 'web:!web2' -i hosts.yaml
  hrun inventory -i hosts.yaml --graph
  hrun inventory -i hosts.yaml --host web1 --explain`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              p.do(func(ctx context.Context, args []string) error { return p.printInventory(ctx, &f, args) }),
	}
	f.add(cmd)
	fs := cmd.Flags()
	fs.BoolVar(&f.list, "list", false, "print the groups and all variables as JSON")
	fs.BoolVar(&f.graph, "graph", false, "print the tree of groups and hosts")
	fs.StringVar(&f.host, "host", "", "print the variables of the host with this `name` as JSON")
	fs.BoolVar(&f.explain, "explain", false, "with --host, print the file and line of each value, and what it overrides")
	fs.BoolVar(&f.showSecrets, "show-secrets", false, "do not mask passwords and the values of encrypted files")
	fs.StringArrayVar(&f.recipeDirs, "playbook-dir", nil, "also read group_vars and host_vars in this `directory`, as for a recipe there")
	fs.CountP("verbose", "v", "show the settings from ansible.cfg and ANSIBLE_* variables")
	return cmd
}

// contradiction returns an error for conflicting flags and arguments.
func (f *hostsFlags) contradiction(args []string) error {
	switch {
	case f.list && f.graph, f.host != "" && (f.list || f.graph):
		return usagef("choose one of --list, --graph and --host")
	case f.explain && f.host == "":
		return usagef("--explain requires --host NAME")
	case f.host != "" && len(args) > 0:
		return usagef("--host does not take a pattern; remove %s", args[0])
	}
	for _, dir := range f.recipeDirs {
		if _, err := os.ReadDir(dir); err != nil {
			return usagef("--playbook-dir: %w", err)
		}
	}
	return nil
}

func (p *Program) printInventory(ctx context.Context, f *hostsFlags, args []string) error {
	if err := f.contradiction(args); err != nil {
		return err
	}
	inv, err := f.load(ctx, p)
	if err != nil {
		return err
	}
	pattern := append(args, "all")[0]
	l, err := inv.Listing(pattern)
	if err != nil {
		return err
	}
	l.ShowSecrets = f.showSecrets
	switch h, known := inv.Host(f.host); {
	case f.list:
		err = l.WriteList(p.Stdout)
	case f.graph:
		return l.WriteGraph(p.Stdout)
	case f.host == "":
		return p.printHosts(l.Hosts())
	case !known:
		return &inventory.NoMatchError{Pattern: f.host, Nearest: inventory.Nearest(f.host, l.Hosts())}
	case f.explain:
		return l.Explain(p.Stdout, h)
	default:
		err = l.WriteHost(p.Stdout, h)
	}
	if l.Masked { // the output may be saved as an inventory
		p.warn("secrets are masked; --show-secrets prints them")
	}
	return err
}
