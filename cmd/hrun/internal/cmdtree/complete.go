package cmdtree

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/apply"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/recipes"
)

// completer completes a command's hosts, parameters, tags, stages and secrets.
// Pressing Tab never prompts, connects, compiles, or runs an inventory's programs; if one
// of those would be needed, there are no candidates.
type completer struct{ config func() invocation.Config }

// register adds the completions that apply to the command.
func (c completer) register(cmd *cobra.Command) {
	for flag, complete := range map[string]cobra.CompletionFunc{
		"limit": c.pattern, "host": c.host, "extra-vars": c.parameter,
		"tags": c.tag, "skip-tags": c.tag, "stage": c.stage,
	} {
		if hasFlag(cmd, flag) {
			_ = cmd.RegisterFlagCompletionFunc(flag, complete) // fails only if it is registered already
		}
	}
	switch rest := cmd.ValidArgsFunction; {
	case strings.Contains(cmd.Use, "PATTERN"):
		cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return rest(cmd, args, typed)
			}
			return c.pattern(cmd, args, typed)
		}
	case cmd.Name() == "ssh":
		cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveDefault
			}
			return c.host(cmd, args, typed)
		}
	case cmd.Name() == "explain":
		cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			if len(args) != 1 {
				return nil, cobra.ShellCompDirectiveDefault
			}
			return c.host(cmd, args, typed)
		}
	case cmd.Name() == "recipes":
		cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			if len(args) == 0 {
				return rest(cmd, args, typed)
			}
			return c.section(args[0], typed)
		}
	case cmd.HasParent() && cmd.Parent().Name() == "secret" && strings.Contains(cmd.Use, "NAME"):
		cmd.ValidArgsFunction = c.secret
	}
}

// hasFlag is much cheaper than [cobra.Command.Flag] if the flag is missing, which every run pays for.
func hasFlag(cmd *cobra.Command, name string) bool {
	return cmd.Flags().Lookup(name) != nil || cmd.PersistentFlags().Lookup(name) != nil
}

// candidates completes the part of typed after the last of the separators.
func candidates(names []string, typed, separators string) (found []string, _ cobra.ShellCompDirective) {
	done := typed[:strings.LastIndexAny(typed, separators)+1]
	for _, name := range names {
		if strings.HasPrefix(done+name, typed) {
			found = append(found, done+name)
		}
	}
	return found, cobra.ShellCompDirectiveNoFileComp
}

// silent returns an invocation that neither prints nor prompts, and the inventory flags
// that have been typed so far, with a context in which no program may run.
func (c completer) silent(cmd *cobra.Command) (context.Context, *invocation.Invocation, flags.Inventory) {
	f := flags.Typed(cmd)
	f.Watch.Program = func([]string) error { return errors.New("completion runs no programs") }
	return input.WithWatch(cmd.Context(), f.Watch), invocation.Silent(c.config()), f
}

func (c completer) recipes(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	if catalog.IsPath(typed) {
		return nil, cobra.ShellCompDirectiveDefault
	}
	var names []string
	for _, r := range c.config().Catalog.Recipes {
		names = append(names, r.Name+"\t"+r.Doc)
	}
	return candidates(names, typed, "")
}

func (c completer) inventoryNames(cmd *cobra.Command) (groups, hosts []string) {
	ctx, in, f := c.silent(cmd)
	inv, err := f.Load(ctx, in)
	if err != nil {
		return nil, nil
	}
	for _, h := range inv.Hosts() {
		hosts = append(hosts, h.Name)
	}
	return inv.Groups(), hosts
}

func (c completer) pattern(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	return candidates(slices.Concat(c.inventoryNames(cmd)), typed, ",:!&")
}

func (c completer) host(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	_, hosts := c.inventoryNames(cmd)
	return candidates(hosts, typed, "")
}

func (c completer) secret(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	var names []string
	ctx, in, f := c.silent(cmd)
	if err := f.Configure(ctx, in); err == nil {
		entries, _ := in.Store(f.Files).List()
		for _, e := range entries {
			names = append(names, e.Name)
		}
	}
	return candidates(names, typed, "")
}

func (c completer) parameter(_ *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	in := invocation.Silent(c.config())
	in.SwitchIfCached(args)
	var names []string
	for _, arg := range args {
		r, _ := in.Config.Catalog.Find(arg) // an unknown recipe has no parameters
		for _, a := range parameter.List(r.Defaults) {
			if !strings.Contains(a.Name, "[") && a.Type != "mapping" {
				names = append(names, r.Variable()+"."+a.Name+"=")
			}
		}
	}
	found, directive := candidates(names, typed, "")
	return found, directive | cobra.ShellCompDirectiveNoSpace
}

func (c completer) section(recipe, typed string) ([]string, cobra.ShellCompDirective) {
	in := invocation.Silent(c.config())
	in.SwitchIfCached([]string{recipe})
	r, _ := in.Config.Catalog.Find(recipe) // an unknown recipe has no parameters
	var names []string
	for _, a := range parameter.List(r.Defaults) {
		if name := strings.ReplaceAll(a.Name, "[]", ""); strings.Count(name, ".") == strings.Count(typed, ".") {
			names = append(names, name)
		}
	}
	return candidates(names, typed, "")
}

// draft builds the named recipes without facts. The play is empty if that fails.
func (c completer) draft(cmd *cobra.Command, names []string) *recipes.Play {
	ctx, in, f := c.silent(cmd)
	in.SwitchIfCached(names)
	play, err := apply.Draft(ctx, in, f, names)
	if err != nil {
		return &recipes.Play{}
	}
	return play
}

func (c completer) tag(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	return candidates(c.draft(cmd, args).Tags(), typed, ",")
}

func (c completer) stage(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, s := range c.draft(cmd, args).Stages {
		names = append(names, s.Name)
	}
	return candidates(names, typed, "")
}
