package describe

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/ansible/explain"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// explainFlags are the flags of explain.
type explainFlags struct {
	inventory  flags.Inventory
	connection flags.Connection
	gather     bool
	output     output.Flags
	question   explain.Question
	verbose    int
}

// ExplainCommand returns "hrun explain".
func ExplainCommand() *cobra.Command {
	var f explainFlags
	cmd := &cobra.Command{
		Use:   "explain PLAYBOOK HOST NAME",
		Short: "Print a playbook variable's value, and where it comes from",
		Long: `Print the value that a variable has for a host, the file and line that set it,
the definitions that it overrides, and the same for each variable that it uses.
If that differs between tasks, each result is printed.

NAME may also be a part such as app.port, an expression, or a template file.
For a path on the host, as in a diff, it finds the tasks and templates that
write it. PATH:LINE leads to that line of the template, and to its variables.

A value is only stated if it is certain. One that depends on facts, on a task's
outcome or on a lookup with effects is shown as known only in a run, with its
candidates. No host is contacted, unless you pass --gather-facts; only then do
the connection flags apply. Secrets are masked.

` + cmderr.ExitCodes,
		Example: `  hrun explain site.yml web1 http_port -i hosts.yaml
  hrun explain site.yml web1 'workers * 2' --task 'Configure nginx'
  hrun explain site.yml web1 nginx.conf.j2
  hrun explain site.yml web1 /etc/nginx/nginx.conf:12 --gather-facts`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 3 {
				return errors.New("expected a playbook, a host and a variable; quote an expression as one argument")
			}
			return nil
		},
		RunE: invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
			f.question.Playbook, f.question.Host, f.question.Subject = args[0], args[1], args[2]
			return printExplanation(ctx, in, &f)
		}),
	}
	f.inventory.Need = varsplugins.ForReading
	f.inventory.Register(cmd)
	f.connection.Register(cmd)
	f.output.RegisterFormat(cmd)
	fs, q := cmd.Flags(), &f.question
	fs.StringVar(&q.Task, "task", "", "only explain the tasks with this `name`, which may have wildcards, or the one at FILE:LINE")
	fs.StringSliceVarP(&q.Tags, "tags", "t", nil, "assume a run of only the tasks with these comma-separated `tags`")
	fs.StringSliceVar(&q.SkipTags, "skip-tags", nil, "assume a run without the tasks with these comma-separated `tags`")
	fs.BoolVar(&f.gather, "gather-facts", false, "log in to the host and gather its facts, without changing anything")
	fs.BoolVar(&q.LegacyValues, "legacy-values", false, "playbooks: give templates the values of ansible-core 2.18 and earlier")
	fs.CountVarP(&f.verbose, "verbose", "v", "list all tasks, and do not shorten values")
	return cmd
}

func printExplanation(ctx context.Context, in *invocation.Invocation, f *explainFlags) error {
	q := f.question
	if !in.Config.Catalog.IsPlaybook(q.Playbook) {
		return cmderr.Usagef("%s is not a playbook; for the variables of a recipe, use \"hrun inventory --host %s --explain\"", q.Playbook, q.Host)
	}
	f.inventory.Playbooks, f.inventory.OnlyPlaybooks = []string{q.Playbook}, true
	if err := f.load(ctx, in, &q); err != nil {
		return err
	}
	var found secret.Set
	q.Conceal = func(text string) { found.Add(text) }
	q.Infer = func(line string) { found.Infer(line) }
	answer, err := explain.Ask(ctx, q)
	mask := func(text string) string { return found.Text(text) }
	found.Add(secret.Convert(in.Known(), sh.Secret.Reveal)...)
	if f.output.JSON() && err == nil {
		return answer.WriteJSON(in.Stdout, mask)
	}
	if err == nil {
		err = answer.WriteText(in.Stdout, mask, f.verbose > 0)
	}
	in.Mask(func() []sh.Secret { return secret.Convert(found.All(), sh.NewSecret) }) // for the messages
	for _, warning := range answer.Warnings {
		in.Warn(mask(warning))
	}
	if answer.NeedsFacts() && !f.gather {
		in.Warn("the facts of " + q.Host + " are not known; pass --gather-facts to read them")
	}
	switch {
	case err == nil:
		return nil
	case cmderr.Is[*explain.QuestionError](err):
		return &cmderr.UsageError{Err: found.MaskError(err)}
	}
	return found.MaskError(err)
}

// load gives a question its inventory and, if that is wanted, a way to gather facts.
func (f *explainFlags) load(ctx context.Context, in *invocation.Invocation, q *explain.Question) (err error) {
	if !f.gather {
		f.inventory.Watch.Program = refusePipes
		q.Inventory, err = f.inventory.Load(ctx, in)
		return err
	}
	inv, options, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	client := runner.New(inv, in.Config.Adjust(options))
	q.Inventory = inv
	q.Gather = func(play value.Node) ([]byte, error) { return gatherFacts(ctx, in, client, play) }
	return nil
}

// refusePipes keeps the lookup pipe from running in the connection variables of an inventory.
// Inventory scripts and password programs still run.
func refusePipes(args []string) error {
	if len(args) == 3 && slices.Equal(args[:2], []string{"/bin/sh", "-c"}) {
		return errors.New("explain runs no lookup with effects")
	}
	return nil
}
