package apply

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// These report that the user declined a destructive run, before or after its first change.
var (
	errDeclined     = errors.New("aborted; nothing was changed")
	errDeclinedLate = errors.New("aborted; the changes above have been made")
)

// confirm returns the function that asks for consent, or nil without a terminal.
func confirm(in *invocation.Invocation, out *output.Display) func(context.Context, []string) error {
	if !in.OnTerminal() {
		return nil
	}
	return func(ctx context.Context, losses []string) error {
		if err := out.Close(); err != nil {
			return err
		}
		var yes bool
		var err error
		out.Pause(func() { // hosts may be at work
			yes, err = in.Confirm(ctx, "This run "+strings.Join(losses, ".\nThis run ")+".\nContinue? [y/N] ")
		})
		if err != nil || yes {
			return err
		}
		if in.MayHaveChanged() {
			return errDeclinedLate
		}
		return errDeclined
	}
}

// beyondPlan returns the function that decides whether a run goes on after a task has differed from its
// plan. The first answer holds for all hosts.
func beyondPlan(in *invocation.Invocation, f *applyFlags, out *output.Display) func(context.Context, *plan.StaleError) bool {
	if f.strictPlan && in.OnTerminal() {
		return eachChange(in, out)
	}
	decided, finish := f.finish || !in.OnTerminal(), f.finish
	return func(ctx context.Context, surprise *plan.StaleError) bool {
		if decided {
			return finish
		}
		decided = true
		finish = askAbout(ctx, in, out, surprise, `If you finish, hrun makes this change and any others that the plan lacks, and
lists them. If not, the hosts that need one stay half done.
Finish the run? [y/N] `)
		return finish
	}
}

// eachChange is like beyondPlan, but a yes holds only for the hosts that need the very same change.
func eachChange(in *invocation.Invocation, out *output.Display) func(context.Context, *plan.StaleError) bool {
	type change struct{ stage, task, digest, lines string }
	allowed := map[change]bool{}
	declined := false
	return func(ctx context.Context, surprise *plan.StaleError) bool {
		t := surprise.Differences[0].Now
		c := change{t.Stage, t.Task, t.Digest, surprise.Error()}
		if allowed[c] || declined {
			return allowed[c]
		}
		allowed[c] = askAbout(ctx, in, out, surprise, `Your answer also holds for other hosts that need the same change. After a no,
hrun asks no more, and the hosts that need consent stay half done.
Make this change? [y/N] `)
		declined = !allowed[c]
		return allowed[c]
	}
}

// askAbout shows how a task differs from the plan, and returns the answer to the question.
func askAbout(ctx context.Context, in *invocation.Invocation, out *output.Display, surprise *plan.StaleError, question string) (consent bool) {
	t := surprise.Differences[0].Now
	text := fmt.Sprintf("%s: %s (stage %s) is %v", t.Host, report.Event{Task: t.Task}.Title(), t.Stage, surprise)
	out.Pause(func() {
		yes, err := in.Confirm(ctx, "\n"+human.Wrap(report.Excerpt(in.Masked(text)), 0)+"\n"+question)
		consent = yes && err == nil
	})
	return consent
}
