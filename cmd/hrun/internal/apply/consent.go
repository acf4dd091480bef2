package apply

import (
	"context"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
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
		if yes, err := in.Confirm(ctx, "This run "+strings.Join(losses, ".\nThis run ")+".\nContinue? [y/N] "); err != nil || yes {
			return err
		}
		if in.MayHaveChanged() {
			return errDeclinedLate
		}
		return errDeclined
	}
}
