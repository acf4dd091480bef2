package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
)

// errDeclined reports that the user declined a destructive run.
var errDeclined = errors.New("aborted; nothing was changed")

// confirm returns the function that asks for consent, or nil without a terminal.
func (p *Program) confirm(out *display) func(context.Context, []string) error {
	if !p.onTerminal() {
		return nil
	}
	return func(ctx context.Context, losses []string) error {
		if err := out.close(); err != nil {
			return err
		}
		if yes, err := p.askYes(ctx, "This run "+strings.Join(losses, ".\nThis run ")+".\nContinue? [y/N] "); err != nil || yes {
			return err
		}
		return errDeclined
	}
}

// askYes prompts for yes or no. If the context ends, the read is abandoned.
func (p *Program) askYes(ctx context.Context, question string) (yes bool, err error) {
	_, _ = fmt.Fprint(p.Stderr, question)
	answers := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(p.Stdin.(*os.File)).ReadString('\n') // a read error counts as no
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		_, _ = fmt.Fprintln(p.Stderr)
		return false, context.Cause(ctx)
	case answer := <-answers:
		return answer == "y" || answer == "yes", nil
	}
}
