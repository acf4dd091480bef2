package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/compile"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/recipes"
)

// addCompletions completes a command's hosts, parameters, tags, stages and secrets.
// Pressing Tab never prompts, connects, compiles, or runs an inventory's programs; if one
// of those would be needed, there are no candidates.
func (p *Program) addCompletions(cmd *cobra.Command) {
	for flag, complete := range map[string]cobra.CompletionFunc{
		"limit": p.completePattern, "host": p.completeHost, "extra-vars": p.completeParameter,
		"tags": p.completeTag, "skip-tags": p.completeTag, "stage": p.completeStage,
	} {
		_ = cmd.RegisterFlagCompletionFunc(flag, complete) // fails if the command lacks the flag
	}
	switch rest := cmd.ValidArgsFunction; {
	case strings.Contains(cmd.Use, "PATTERN"):
		cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return rest(cmd, args, typed)
			}
			return p.completePattern(cmd, args, typed)
		}
	case cmd.HasParent() && cmd.Parent().Name() == "secret" && strings.Contains(cmd.Use, "NAME"):
		cmd.ValidArgsFunction = p.completeSecret
	}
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

// silent returns a copy of the program that neither prints nor prompts, and the inventory
// flags that have been typed so far, with a context in which no program may run.
func (p *Program) silent(cmd *cobra.Command) (context.Context, *Program, inventoryFlags) {
	quiet := *p
	quiet.Stdin, quiet.Stdout, quiet.Stderr, quiet.person = strings.NewReader(""), io.Discard, io.Discard, nil
	if quiet.Getenv == nil {
		quiet.Getenv = os.Getenv
	}
	values := func(flag string) []string {
		all, _ := cmd.Flags().GetStringArray(flag)
		return slices.Compact(all) // cobra parses the flags twice
	}
	f := inventoryFlags{files: values("inventory"), extra: values("extra-vars")}
	f.vault.files, f.vault.ids = values("vault-password-file"), values("vault-id")
	f.watch.Program = func([]string) error { return errors.New("completion runs no programs") }
	return input.WithWatch(cmd.Context(), f.watch), &quiet, f
}

func (p *Program) completeRecipes(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	if isPath(typed) {
		return nil, cobra.ShellCompDirectiveDefault
	}
	var names []string
	for _, r := range p.Recipes {
		names = append(names, r.Name+"\t"+r.Doc)
	}
	return candidates(names, typed, "")
}

func (p *Program) inventoryNames(cmd *cobra.Command) (groups, hosts []string) {
	ctx, quiet, f := p.silent(cmd)
	inv, err := f.load(ctx, quiet)
	if err != nil {
		return nil, nil
	}
	for _, h := range inv.Hosts() {
		hosts = append(hosts, h.Name)
	}
	return inv.Groups(), hosts
}

func (p *Program) completePattern(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	return candidates(slices.Concat(p.inventoryNames(cmd)), typed, ",:!&")
}

func (p *Program) completeHost(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	_, hosts := p.inventoryNames(cmd)
	return candidates(hosts, typed, "")
}

func (p *Program) completeSecret(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	var names []string
	if ctx, quiet, f := p.silent(cmd); f.configure(ctx, quiet) == nil {
		entries, _ := quiet.store(f.files).List()
		for _, e := range entries {
			names = append(names, e.Name)
		}
	}
	return candidates(names, typed, "")
}

// switchIfCached leaves the completion to the program that has the named recipes.
func (p *Program) switchIfCached(names []string) {
	if !p.Compile {
		return
	}
	if program, ok := compile.Cached(directories(names)); ok {
		_ = p.replaceProcess(program)
	}
}

func (p *Program) completeParameter(_ *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	p.switchIfCached(args)
	var names []string
	for _, arg := range args {
		r, _ := p.recipe(arg) // an unknown recipe has no parameters
		for _, a := range parameter.List(r.Defaults) {
			if !strings.Contains(a.Name, "[") && a.Type != "mapping" {
				names = append(names, r.variable()+"."+a.Name+"=")
			}
		}
	}
	found, directive := candidates(names, typed, "")
	return found, directive | cobra.ShellCompDirectiveNoSpace
}

// draft builds the named recipes without facts. The play is empty if that fails.
func (p *Program) draft(cmd *cobra.Command, names []string) *recipes.Play {
	p.switchIfCached(names)
	ctx, quiet, f := p.silent(cmd)
	w, err := quiet.prepare(ctx, &applyFlags{inventoryFlags: f, listTags: true}, names, true)
	if err != nil {
		return &recipes.Play{}
	}
	return w.Play()
}

func (p *Program) completeTag(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	return candidates(p.draft(cmd, args).Tags(), typed, ",")
}

func (p *Program) completeStage(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, s := range p.draft(cmd, args).Stages {
		names = append(names, s.Name)
	}
	return candidates(names, typed, "")
}
