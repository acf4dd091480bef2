package converge

import (
	"context"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// Responds reports whether a host that may not exist yet accepts a connection within
// a few seconds.
func (h *Host) Responds(ctx context.Context) bool {
	ctx, cancel := fault.Within(ctx, 3*time.Second)
	defer cancel()
	defer h.events.Progress("", h.Name, "", "")
	return h.conn.connect(ctx, redials) == nil
}

// MarkAbsent says, in check mode, that the stage would create the host. All its work
// is then reported as waiting.
func (h *Host) MarkAbsent(stage string) {
	h.Outcome.absent = &fault.NotCreatedError{Host: h.Name, Stage: stage}
}

// Disconnect forgets the connection and all observations, as is needed after the host
// was created or restarted.
func (h *Host) Disconnect() {
	h.Lock.Release()
	h.session.Close()
}
