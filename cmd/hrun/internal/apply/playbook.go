package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// addPlaybookFlags adds the flags for playbooks that apply and plan share.
func addPlaybookFlags(cmd *cobra.Command, f *applyFlags) {
	fs := cmd.Flags()
	fs.StringVarP(&f.inventory.Connection, "connection", "c", "", "connection `type` of the hosts that set none: "+connkind.Listed)
	fs.BoolVar(&f.playbook.ForceHandlers, "force-handlers", false, "playbooks: run notified handlers even on hosts that have failed")
	fs.BoolVar(&f.playbook.LegacyValues, "legacy-values", false, "playbooks: give templates the values of ansible-core 2.18 and earlier")
	fs.BoolVar(&f.playbook.ListDifferences, "list-differences", false, "playbooks: warn of each expression whose value depends on --legacy-values")
	fs.BoolVar(&f.playbook.FlushCache, "flush-cache", false, "playbooks: start without the facts that earlier runs have cached")
	fs.BoolVar(&f.checkCommands, "check-commands", false, `playbooks: in a check, run the commands that have "changed_when: false"`)
}

// building returns the context for the job. It carries --check-commands, so that the flag also
// reaches the Ansible roles within recipes.
func (f *applyFlags) building(ctx context.Context) context.Context {
	return program.WithBuild(ctx, func(b *program.Build) {
		switch {
		case f.listHosts || f.listTasks || f.listTags:
			b.Listing = true
		case f.syntaxCheck:
			b.SyntaxCheck = true
		case f.checkCommands:
			b.CheckCommands = true
		}
	})
}

// checkPlaybookFlags refuses flags that would have no effect, or not on everything named.
func (f *applyFlags) checkPlaybookFlags(in *invocation.Invocation, names []string) error {
	isRecipe := func(name string) bool { return !in.Config.Catalog.IsPlaybook(name) }
	switch b := f.playbook; {
	case b.StartAt != "" && slices.ContainsFunc(names, isRecipe):
		return cmderr.Usagef("--start-at-task is only for playbooks, and a recipe does not need it. Run it again: it does what is left. To select tasks, use --tags or --stage")
	case b.Step && slices.ContainsFunc(names, isRecipe):
		return cmderr.Usagef("--step is only for playbooks")
	case b.Step && !in.OnTerminal():
		return cmderr.Usagef("--step needs a terminal")
	case (b.ForceHandlers || b.LegacyValues || b.ListDifferences) && !slices.ContainsFunc(names, in.Config.Catalog.IsPlaybook):
		return cmderr.Usagef("--force-handlers, --legacy-values and --list-differences are only for playbooks")
	}
	return nil
}

// again returns the flags that a saved plan does not record, but that decide what it does.
func (f *applyFlags) again() (args []string) {
	if f.inventory.Connection != "" {
		args = append(args, "-c", f.inventory.Connection)
	}
	if f.playbook.ForceHandlers {
		args = append(args, "--force-handlers")
	}
	if f.playbook.FlushCache {
		args = append(args, "--flush-cache")
	}
	if f.playbook.LegacyValues {
		args = append(args, "--legacy-values")
	}
	return args
}

// decode returns the named recipes in order. Adjacent playbooks are one recipe, so that they
// share their facts.
func (w *work) decode(ctx context.Context, in *invocation.Invocation, f *applyFlags, names []string, limit string) (all []recipes.Recipe, err error) {
	c := in.Config.Catalog
	w.recipes, err = c.Decode(w.inv, w.names, limit)
	if err != nil {
		return nil, err
	}
	b := f.playbook
	b.Diff, b.Verbosity = b.Diff || f.diff, f.output.Verbosity()
	if f.planVerbosity != nil {
		b.Verbosity = *f.planVerbosity
	}
	if in.OnTerminal() && !f.listing() {
		b.Ask = func(question string, private bool) (string, error) { return w.ask(ctx, in, question, private) }
	}
	decoded := w.recipes
	for i, name := range names {
		if !c.IsPlaybook(name) {
			all, decoded = append(all, decoded[0]), decoded[1:]
		} else {
			b.Files = append(b.Files, name)
			if i+1 == len(names) || !c.IsPlaybook(names[i+1]) {
				all, b.Files = append(all, recipes.Named{Name: strings.Join(b.Files, ", "), Recipe: b}), nil
			}
		}
	}
	return all, nil
}

func (w *work) ask(ctx context.Context, in *invocation.Invocation, question string, private bool) (string, error) {
	if err := w.out.Close(); err != nil {
		return "", err
	}
	question = strings.TrimRight(human.Clean(in.Masked(question)), ": ") + ": "
	if private {
		return in.AskVariable(ctx, question)
	}
	return in.AskLine(ctx, question)
}

// flowOf returns the play of a playbook that a stage runs, or nil.
func flowOf(s *recipes.Stage) *program.Flow {
	if segments := program.Unwrap(s.Handle()); len(segments) > 0 && segments[0].Late != nil {
		return segments[0].Late.Flow
	}
	return nil
}

// printPlay lists the tasks of a playbook's play, which are the same for all its hosts.
func printPlay(b *strings.Builder, s *recipes.Stage, hosts []*recipes.Host, flow *program.Flow) {
	names := []string{"(no hosts)"}
	if len(hosts) > 0 {
		names = nil
	}
	for _, h := range hosts {
		names = append(names, h.Name)
	}
	fmt.Fprintf(b, "%s%s\n  %s\n", s.Name, turns(s), strings.Join(names, ", "))
	for _, t := range flow.Outline {
		fmt.Fprintf(b, "    %s%s\n", t.Title, tagSuffix(t.Tags))
	}
}
