package cli

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
)

// SignalError reports that a signal interrupted the run.
type SignalError struct{ Signal syscall.Signal }

func (e *SignalError) Error() string {
	name := e.Signal.String()
	switch e.Signal {
	case syscall.SIGINT:
		name = "SIGINT"
	case syscall.SIGTERM:
		name = "SIGTERM"
	case syscall.SIGHUP:
		name = "SIGHUP"
	}
	return fmt.Sprintf("interrupted by %s", name)
}

// withSignals returns a context that the first SIGINT, SIGTERM or SIGHUP cancels with a
// [*SignalError]. SIGINT and SIGTERM then regain their default behavior. SIGHUP does
// not, because closing a terminal sends it twice.
//
// If SIGHUP is already ignored, as under nohup(1), it stays ignored. SIGPIPE is dropped,
// so that a closed stdout does not abort work on hosts.
func withSignals(parent context.Context) (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	ending := []os.Signal{syscall.SIGINT, syscall.SIGTERM}
	dropped := []os.Signal{syscall.SIGPIPE}
	if !signal.Ignored(syscall.SIGHUP) {
		ending, dropped = append(ending, syscall.SIGHUP), append(dropped, syscall.SIGHUP)
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, ending...)
	nobody := make(chan os.Signal, 1)
	signal.Notify(nobody, dropped...) // not Ignore, which programs started from here would inherit
	go func() {
		select {
		case s := <-signals:
			signal.Stop(signals)
			cancel(&SignalError{s.(syscall.Signal)})
		case <-ctx.Done():
		}
	}()
	return ctx, func() {
		signal.Stop(signals)
		signal.Stop(nobody)
		cancel(nil)
	}
}

// withCause adds the signal that canceled the context, which takes precedence over other
// errors. A nil error stays nil: the signal was for the editor, or came too late to
// interrupt anything.
func withCause(ctx context.Context, err error) error {
	named := slices.ContainsFunc(cmderr.Flatten(err), func(e error) bool { return cmderr.Is[*SignalError](e) && !cmderr.Reported(e) })
	if s, ok := context.Cause(ctx).(*SignalError); ok && err != nil && !named {
		return &interrupted{s, err}
	}
	return err
}

// interrupted combines a signal with the errors that preceded it.
type interrupted struct {
	signal *SignalError
	rest   error
}

func (e *interrupted) Error() string { return e.signal.Error() }

func (e *interrupted) Unwrap() []error {
	if e.rest == nil {
		return []error{e.signal}
	}
	return []error{e.signal, e.rest}
}
