// Package describe implements the commands that describe the inventory, the recipes and the
// program, without contacting a host.
package describe

import (
	"cmp"
	"context"
	"encoding/json"
	"os"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/inventory"
)

// hostsFlags are the flags of inventory.
type hostsFlags struct {
	inventory            flags.Inventory
	list, graph          bool
	host                 string
	explain, showSecrets bool
}

// InventoryCommand returns "hrun inventory".
func InventoryCommand() *cobra.Command {
	var f hostsFlags
	cmd := &cobra.Command{
		Use:   "inventory [PATTERN] -i INVENTORY",
		Short: "Print an inventory's hosts, groups and variables",
		Long: `Print the names of the hosts that match a pattern (default all), without
contacting them.

--list, --graph and --host print what ansible-inventory prints, except that
secrets are masked. As in every command, the templates of connection variables
other than passwords are evaluated, which runs their lookups. --explain
evaluates all templates of the host. Where Go recipes get another value than
playbooks, the JSON has that of playbooks, and a note or --explain has both.

` + cmderr.ExitCodes,
		Example: `  hrun inventory 'web:!web2' -i hosts.yaml
  hrun inventory -i hosts.yaml --graph
  hrun inventory -i hosts.yaml --host web1 --explain`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
			return printInventory(ctx, in, &f, args)
		}),
	}
	f.inventory.Need = varsplugins.ForReading
	f.inventory.Register(cmd)
	fs := cmd.Flags()
	fs.BoolVar(&f.list, "list", false, "print the groups and all variables as JSON")
	fs.BoolVar(&f.graph, "graph", false, "print the tree of groups and hosts")
	fs.StringVar(&f.host, "host", "", "print the variables of the host with this `name` as JSON")
	fs.BoolVar(&f.explain, "explain", false, "with --host, print the file and line of each value, and what it overrides")
	fs.BoolVar(&f.showSecrets, "show-secrets", false, "do not mask passwords and the values of encrypted files")
	fs.StringArrayVar(&f.inventory.RecipeDirs, "playbook-dir", nil, "also read group_vars and host_vars in this `directory`, as for a recipe there")
	fs.CountP("verbose", "v", "show the settings from ansible.cfg and ANSIBLE_* variables")
	return cmd
}

// validate returns an error for conflicting flags and arguments.
func (f *hostsFlags) validate(args []string) error {
	switch {
	case f.list && f.graph, f.host != "" && (f.list || f.graph):
		return cmderr.Usagef("choose one of --list, --graph and --host")
	case f.explain && f.host == "":
		return cmderr.Usagef("--explain requires --host NAME")
	case f.host != "" && len(args) > 0:
		return cmderr.Usagef("--host does not take a pattern; remove %s", args[0])
	}
	for _, dir := range f.inventory.RecipeDirs {
		if _, err := os.ReadDir(dir); err != nil {
			return cmderr.Usagef("--playbook-dir: %w", err)
		}
	}
	return nil
}

func printInventory(ctx context.Context, in *invocation.Invocation, f *hostsFlags, args []string) error {
	if err := f.validate(args); err != nil {
		return err
	}
	inv, err := f.inventory.Load(ctx, in)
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
		err = cmp.Or(l.WriteList(in.Stdout), noteDisputes(in, inv, l.Hosts()...))
	case f.graph:
		return l.WriteGraph(in.Stdout)
	case f.host == "":
		return in.PrintList(l.Hosts())
	case !known:
		return &inventory.NoMatchError{Pattern: f.host, Nearest: inventory.Nearest(f.host, l.Hosts())}
	case f.explain:
		return l.Explain(in.Stdout, h)
	default:
		err = cmp.Or(l.WriteHost(in.Stdout, h), noteDisputes(in, inv, h.Name))
	}
	if l.Masked { // the output may be saved as an inventory
		in.Warn("secrets are masked; --show-secrets prints them")
	}
	return err
}

// noteDisputes prints both values of each variable that differs between playbooks and Go recipes,
// once for each pair of lines.
func noteDisputes(in *invocation.Invocation, inv *inventory.Inventory, hosts ...string) error {
	r, told := roster.Unwrap(inv.Roster(inventory.Host{})), map[[3]string]bool{}
	shown := func(h *inventory.Host, name string) string {
		text, _ := json.Marshal(r.Written(h, name).Typed().Plain(name, true)) // cannot fail for what was read from YAML
		return printable.Text(in.Masked(string(text)) + " (" + h.Vars[name].Source + ")")
	}
	for _, host := range hosts {
		for _, name := range r.Disputed(host) {
			theirs, _ := r.Host(host)
			ours, _ := inv.Host(host)
			if pair := [...]string{name, theirs.Vars[name].Source, ours.Vars[name].Source}; !told[pair] {
				told[pair] = true
				if err := in.Note("%s of %s is %s for playbooks, but %s for Go recipes", printable.Text(name), printable.Text(host), shown(theirs, name), shown(&ours, name)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
