package adhoc

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

func (f *execFlags) registerModule(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.StringVarP(&f.module, "module-name", "m", "", "run this Ansible `module` (default with -a: command)")
	fs.StringVarP(&f.arguments, "args", "a", "", "the module's `arguments`: KEY=VALUE pairs, free-form text or a JSON object")
	fs.BoolVarP(&f.check, "check", "C", false, "modules: print what would change, without changing anything")
	fs.BoolVar(&f.checkCommands, "check-commands", false, `modules: with --check, run an included role's commands that have "changed_when: false"`)
	fs.BoolVarP(&f.diff, "diff", "D", false, "modules: show full diffs")
	f.exitCode.Register(cmd, "modules: with --check, ")
	fs.DurationVar(&f.lockWait, "lock-wait", 0, "modules: how long to wait for a host that another run has locked (default: do not wait)")
	_ = cmd.RegisterFlagCompletionFunc("module-name", func(*cobra.Command, []string, string) (names []string, _ cobra.ShellCompDirective) {
		for _, m := range interp.Modules() {
			names = append(names, m.Names...)
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	})
}

// runModule runs a play whose only task calls the module.
func runModule(ctx context.Context, in *invocation.Invocation, f *execFlags, pattern string) error {
	play, err := f.play(pattern)
	if err != nil {
		return err
	}
	f.inventory.OnlyPlaybooks, f.inventory.RecipeDirs = true, []string{"."} // localhost needs no inventory
	f.inventory.Need = f.moduleNeed()
	inv, o, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	o.Limit, o.LockWait, o.TaskTimeout = f.limit, f.lockWait, cmp.Or(f.taskTimeout, -1)
	o.StrictCheck = f.exitCode.Strict
	out := &results{in: in, module: project.ShortName(f.module), json: f.output.JSON()}
	ctx = observe.With(ctx, out)
	book := playbook.Playbook{Files: []string{f.module}, Diff: f.diff, Verbosity: f.output.Verbosity(), CheckCommands: f.checkCommands}
	if in.OnTerminal() {
		book.Ask = func(question string, private bool) (string, error) {
			if private {
				return in.AskVariable(ctx, in.Masked(question))
			}
			return in.AskLine(ctx, strings.TrimRight(in.Masked(question), ": ")+": ")
		}
	}
	ctx = program.WithBuild(ctx, func(b *program.Build) {
		b.AdHoc = true
		b.InlinePlay = &play
	})
	client := runner.New(inv, in.Config.Adjust(o))
	prepare := client.Prepare
	if f.check {
		prepare = client.Preview
	}
	job, err := prepare(ctx, recipes.Named{Name: f.module, Recipe: book})
	if cmderr.Is[*runner.NoHostError](err) {
		if len(f.inventory.Files) == 0 && in.Config.Inventory == nil {
			return flags.MissingInventory(in)
		}
		_, unmatched := inv.Match(pattern)
		err = cmp.Or(unmatched, err)
	}
	if err != nil {
		return err
	}
	in.Mask(job.Secrets)
	guard := f.guardStdin(in, "a module takes no input: pass -n to ignore it")
	if err := guard.before(); err != nil {
		return err
	}
	noteLocal(in, inv, pattern, job.Hosts())
	recorded, err := f.record(ctx, in, job.Hosts())
	if err != nil {
		return err
	}
	out.to = f.output.Module(in, job.Hosts(), f.diff)
	run := job.Apply
	if f.check {
		run = job.Check
	}
	result, err := run(ctx, recorded, out)
	if err == nil {
		err = f.exitCode.Err(result)
	}
	err = errors.Join(err, out.close())
	guard.after()
	return err
}

// moduleNeed returns what the call uses variables for. Some modules read them without a template in their arguments.
func (f *execFlags) moduleNeed() varsplugins.Need {
	name := project.ShortName(f.module)
	includes := strings.HasPrefix(name, "include") || strings.HasPrefix(name, "import_")
	reads := slices.Contains([]string{"template", "debug", "assert", "validate_argument_spec"}, name)
	if includes || reads || jinja.IsTemplate(f.module+" "+f.arguments) {
		return varsplugins.ForTasks
	}
	return varsplugins.ForLogins
}

// play returns the play, as if it had been read from a playbook.
func (f *execFlags) play(pattern string) (value.Node, error) {
	switch {
	case len(strings.Fields(f.module)) != 1:
		return value.Node{}, cmderr.Usagef("-m takes the name of one module, and -a its arguments; \"hrun doc\" lists the modules")
	case f.exitCode.Given() != "" && !f.check:
		return value.Node{}, cmderr.Usagef("%s requires --check", f.exitCode.Given())
	case f.exitCode.Strict && !f.check:
		return value.Node{}, cmderr.Usagef("--strict-check requires --check")
	case f.checkCommands && !f.check:
		return value.Node{}, cmderr.Usagef("--check-commands requires --check")
	case f.lockWait < 0:
		return value.Node{}, cmderr.Usagef("--lock-wait %s is negative", f.lockWait)
	case strings.TrimSpace(pattern) == "":
		return value.Node{}, cmderr.Usagef("the host pattern is empty")
	}
	args, err := parseArguments(f.module, f.arguments)
	if err != nil {
		return value.Node{}, cmderr.Usagef("-a: %w", err)
	}
	pair := func(key string, v value.Node) value.Entry { return value.Pair(value.Place{}, key, v) }
	mapping := func(pairs ...value.Entry) value.Node { return value.Node{Kind: value.Mapping, Pairs: pairs} }
	call := mapping(pair("module", value.Node{Kind: value.Text, Text: f.module}), pair("args", args))
	return mapping(
		pair("hosts", value.Node{Kind: value.Verbatim, Text: pattern}),
		pair("gather_facts", value.Node{Kind: value.Boolean, Text: "false"}),
		pair("tasks", value.Node{Kind: value.List, Items: []value.Node{mapping(pair("action", call))}}),
	), nil
}

// parseArguments returns a JSON object as a mapping, and anything else as text.
func parseArguments(module, text string) (value.Node, error) {
	if rest, ok := strings.CutPrefix(strings.TrimSpace(text), "{"); ok {
		if object, ok := value.ParseJSONObject([]byte("{"+rest), value.Place{}); ok {
			return object.At(value.Place{}), nil
		}
		if strings.HasPrefix(strings.TrimSpace(rest), `"`) { // not a template, or a group of commands
			return value.Node{}, cmp.Or(json.Unmarshal([]byte(text), new(json.RawMessage)), errors.New("invalid JSON"))
		}
	}
	_, err := project.ParseFreeForm(module, text, value.Place{})
	return value.Node{Kind: value.Text, Text: text}, err
}
