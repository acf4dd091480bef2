package apply

import (
	"context"
	"errors"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/recording"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// applyDistributed is the command for the client or a worker of a distributed run.
func applyDistributed(ctx context.Context, in *invocation.Invocation, f *applyFlags, args []string, given *pflag.FlagSet) error {
	if c := durable.ClientOf(ctx); c != nil && c.Attached != nil {
		return clientError(in, attach(ctx, in, f))
	}
	if file, err := planAmong(args); err != nil {
		return err
	} else if file != "" {
		return cmderr.Usagef("a saved plan cannot be applied by workers; apply its recipes instead")
	}
	for _, prompts := range []string{"ask-pass", "ask-become-pass", "ask-vault-pass", "step"} {
		if given.Changed(prompts) {
			return cmderr.Usagef("--%s cannot be used with workers, which have no terminal", prompts)
		}
	}
	err := applyRecipes(f.inventory.ShareSecrets(ctx), in, f, args)
	if w := durable.WorkerOf(ctx); w != nil && err != nil && !w.Joined && w.Decline != nil && ctx.Err() == nil {
		w.Unfit = in.Masked(err.Error())
		_, failed := runner.New(nil, runner.Options{}).Apply(ctx)
		err = errors.Join(err, failed)
	}
	if f.assertIdempotent && errors.Is(err, durable.ErrDetached) {
		return errors.Join(errors.New("detached from the run, so --assert-idempotent has not checked it"), durable.ErrUnobserved)
	}
	return clientError(in, err)
}

// clientError returns nil after detaching. It adds the hints that the report has not shown,
// because their errors belong to no host.
func clientError(in *invocation.Invocation, err error) error {
	in.Detached = errors.Is(err, durable.ErrDetached)
	if in.Detached {
		return nil
	}
	for _, e := range cmderr.Flatten(err) {
		if hint := runner.Hint(e); hint != "" && runner.ExitCode(e) == 1 && !cmderr.Reported(e) {
			return errors.Join(err, errors.New("hint: "+hint))
		}
	}
	return err
}

// attach shows a run that was started earlier, perhaps on another machine.
func attach(ctx context.Context, in *invocation.Invocation, f *applyFlags) (err error) {
	out := newDisplay(in, f.check)
	out.Open = func() output.Reporter { return f.output.Reporter(ctx, in, human.Options{Diff: f.diff}) }
	if f.output.Reports() {
		out.Also, err = f.output.Record(ctx, in, recording.Options{Check: f.check, Diff: f.diff})
		if err != nil {
			return err
		}
	}
	if f.accept != "" { // its host patterns need the inventory
		in.Warn("--accept has no effect after attaching, so every finding counts for the exit code")
	}
	result, err := runner.New(nil, runner.Options{Reporter: out}).Apply(ctx)
	if err == nil {
		err = f.exitCode.Err(result)
	}
	return errors.Join(err, out.Close())
}
