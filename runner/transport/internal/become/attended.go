package become

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/transport"
)

// errTerminal says that the program only works on a terminal.
var errTerminal = errors.New("a terminal is needed")

// attended answers the program until the shell is ready, it refuses or the context ends.
//
// It sends the password only after a prompt, and only once. If none is needed (cached credentials,
// NOPASSWD), none is sent, so a shell never reads it as a command.
func (s *attempt) attended(ctx context.Context, inner *transport.Shell, start Start) (*transport.Shell, error) {
	talk := s.converse(inner)
	talk.say(ctx, s.question())
	var refusal, err error
	prompted := talk.await(ctx)
	switch {
	case prompted && s.withheld:
		err = ErrAsked
	case prompted:
		refusal, err = s.authenticate(ctx, talk)
	case !talk.over():
		err = s.late(talk.stdout.stage(), context.Cause(ctx))
	case s.typed() && talk.stdout.stage() == ready: // the typist would take a line of the program
		err = s.refused(transport.BecomeFailed, "it has not asked for the password that it needed before")
	case s.needsTerminal(talk.stdout.stage(), talk.said):
		err = errTerminal
	}
	if !talk.over() {
		kill(ctx, start, talk.pid)
	}
	if err != nil {
		talk.abandon()
		return nil, err
	}
	if !talk.over() { // its outputs are of no use, and a program that has survived would never end them
		talk.abandon()
		return ended(talk.said, refusal), nil
	}
	return &transport.Shell{
		Stdin:  inner.Stdin,
		Stdout: talk.stdout,
		Stderr: io.MultiReader(strings.NewReader(talk.said), talk.stderr),
		Wait: func() error {
			end := inner.Wait()
			if refusal != nil {
				return refusal
			}
			return s.refusal(end, talk.stdout.stage(), talk.said)
		},
		Close: talk.close,
	}, nil
}

// authenticate answers the first prompt, if the host may get the password. It returns the refusal
// if that counts as wrong, and an error if the context ends.
func (s *attempt) authenticate(ctx context.Context, talk *conversation) (refusal, err error) {
	if s.password == "" {
		return s.refused(transport.PasswordNeeded, talk.said), nil
	}
	ctx, resume, cancel := paused(ctx)
	defer cancel()
	err = s.login.Begin(ctx, s.become)
	resume()
	if known, ok := errors.AsType[*password.Refusal](err); ok {
		return s.wrong(known.Detail, talk.said), nil
	}
	if err != nil {
		return nil, s.late(asking, err)
	}

	talk.say(ctx, s.password+"\n")
	outcome := password.Wrong
	if askedAgain := talk.await(ctx); !askedAgain {
		outcome = talk.outcome(ctx)
	}
	refused := s.login.Finish(s.become, outcome)
	switch {
	case outcome == password.Wrong:
		return s.wrong("", talk.said), nil
	case outcome == password.Failed && refused:
		return s.wrong(presumption(s.name(), talk.said), talk.said), nil
	case !talk.over():
		return nil, s.late(asking, context.Cause(ctx))
	}
	return nil, nil
}

// presumption qualifies the claim that a password is wrong with the program's last words.
func presumption(program, said string) string {
	said = strings.TrimSpace(said)
	if said == "" {
		return "presumably: " + program + " has failed without a message"
	}
	return fmt.Sprintf("presumably: %s printed %q", program, said[strings.LastIndexByte(said, '\n')+1:])
}

// paused returns a context that ends like ctx, except that the time until resume is called does not
// count toward its deadline. A host that waits for another is not slow.
func paused(ctx context.Context) (_ context.Context, resume, cancel func()) {
	deadline, limited := ctx.Deadline()
	left := time.Until(deadline)
	if !limited || left <= 0 {
		return ctx, func() {}, func() {}
	}
	later, end := context.WithCancelCause(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if ctx.Err() != context.DeadlineExceeded {
			end(context.Cause(ctx))
		}
	})
	resume = func() {
		timer := time.AfterFunc(left, func() {
			<-ctx.Done()
			end(context.Cause(ctx))
		})
		context.AfterFunc(later, func() { timer.Stop() })
	}
	return later, resume, func() {
		stop()
		end(nil)
	}
}

// needsTerminal reports whether a program that has not prompted would work on a terminal.
func (s *attempt) needsTerminal(at stage, said string) bool {
	if s.method == "" {
		return s.lacksTerminal(at, said)
	}
	return s.password != "" && !s.terminal && at == asking && classify(said) == transport.PasswordNeeded
}

// late returns an error that names the step that timed out.
func (s *attempt) late(at stage, why error) error {
	if at == asking {
		return fmt.Errorf("cannot become %s: %s does not answer: %w", s.user, s.name(), why)
	}
	return fmt.Errorf("cannot become %s: the login user's shell runs no command: %w", s.user, why)
}

// ended returns a shell that has already ended with an error.
func ended(stderr string, err error) *transport.Shell {
	return &transport.Shell{
		Stdin: discarding{io.Discard}, Stdout: strings.NewReader(""), Stderr: strings.NewReader(stderr),
		Wait:  func() error { return err },
		Close: func() error { return nil },
	}
}

type discarding struct{ io.Writer }

func (discarding) Close() error { return nil }
