package cli

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
)

// SignalError says that the run was interrupted.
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

// withSignals returns a context that ends with a [*SignalError] as its cause
// at the first SIGINT, SIGTERM or SIGHUP. From then on SIGINT and SIGTERM do what
// they do by default. SIGHUP does not: when a terminal is closed, its shell sends
// one, and the kernel another.
//
// A SIGHUP that is ignored from the start, as under nohup(1), stays ignored. A
// reader that closes the standard output does not end the process: work on hosts
// should not break off because nobody looks on.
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

// withCause adds the signal that ended the context, which outweighs all else
// that went wrong. If nothing did, it has interrupted nothing: it was meant for
// the editor, or came when all was done.
func withCause(ctx context.Context, err error) error {
	named := slices.ContainsFunc(flatten(err), func(e error) bool { return is[*SignalError](e) && !reported(e) })
	if s, ok := context.Cause(ctx).(*SignalError); ok && err != nil && !named {
		return &interrupted{s, err}
	}
	return err
}

// interrupted is a signal and what else went wrong until then.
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
