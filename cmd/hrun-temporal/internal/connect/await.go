package connect

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"time"

	"go.temporal.io/api/serviceerror"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/log"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/seal"
)

// Await is [Dial] for a service. It waits for a server that is unavailable, and reports such
// trouble until ctx is done.
func Await(ctx context.Context, o client.Options, key *seal.Key, notify func(string, ...any)) (*Conn, error) {
	trouble := &troubleLog{Logger: log.NewStructuredLogger(slog.New(slog.DiscardHandler)), ctx: ctx, notify: notify}
	o.Logger = trouble
	for {
		conn, err := Dial(ctx, o, key, notify)
		if _, ok := errors.AsType[*serviceerror.Unavailable](err); !ok && !errors.Is(err, context.DeadlineExceeded) {
			return conn, err
		}
		trouble.report("%v; trying again", err)
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(250 * time.Millisecond):
		}
	}
}

// troubleLog passes on the SDK's messages that concern the user, at most two a minute.
// The others are about activities that fail by design.
type troubleLog struct {
	log.Logger
	ctx    context.Context
	notify func(string, ...any)

	mu   sync.Mutex
	last time.Time
}

func (l *troubleLog) Warn(message string, pairs ...any) {
	if !strings.HasPrefix(message, "Failed to poll") && !strings.HasPrefix(message, "Failed to process workflow task") {
		return
	}
	for _, value := range pairs {
		if err, ok := value.(error); ok && l.ctx.Err() == nil { // stopping makes polls fail
			l.report("Temporal: %s: %v", strings.ToLower(strings.TrimSuffix(message, ".")), err)
		}
	}
}

func (l *troubleLog) report(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.last) > 30*time.Second {
		l.last = time.Now()
		l.notify(format, args...)
	}
}
