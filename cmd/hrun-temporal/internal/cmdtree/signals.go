package cmdtree

import (
	"context"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// withSignals returns a context that the first SIGINT, SIGTERM or SIGHUP cancels with a
// [*cli.SignalError]. As in hrun, a second SIGINT or SIGTERM kills the process, nohup(1) is
// respected, and a closed stdout ends nothing.
func withSignals(parent context.Context) (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	first, ignored := make(chan os.Signal, 1), make(chan os.Signal, 1)
	if !signal.Ignored(syscall.SIGHUP) {
		signal.Notify(first, syscall.SIGHUP)
		signal.Notify(ignored, syscall.SIGHUP)
	}
	signal.Notify(first, syscall.SIGINT, syscall.SIGTERM)
	signal.Notify(ignored, syscall.SIGPIPE)
	go func() {
		defer signal.Stop(first)
		select {
		case s := <-first:
			cancel(&cli.SignalError{Signal: s.(syscall.Signal)})
		case <-ctx.Done():
		}
	}()
	return ctx, func() {
		signal.Stop(ignored)
		cancel(nil)
	}
}

// detachingOn returns a context like parent, but with the cause [durable.ErrDetached] if one
// of these signals has canceled it.
func detachingOn(parent context.Context, signals ...syscall.Signal) context.Context {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(parent))
	context.AfterFunc(parent, func() {
		cause := context.Cause(parent)
		if got, ok := cause.(*cli.SignalError); ok && slices.Contains(signals, got.Signal) {
			cause = durable.ErrDetached
		}
		cancel(cause)
	})
	return ctx
}
