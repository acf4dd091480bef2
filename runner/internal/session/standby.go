package session

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// standbyAfter is how long a batch runs before it gets a standby. Most end sooner, and cost nothing.
const standbyAfter = 2 * time.Second

// standBy keeps a second shell open until done is closed. If this process is killed in the meantime,
// the input of that shell ends, and it stops the running script. Otherwise a command that hangs would
// hold the host's lock for ever, and the run that follows could not start.
func (s *shell) standBy(done <-chan struct{}) {
	for ready := false; !ready; ready = s.wire.Group() != 0 {
		select {
		case <-done:
			return
		case <-time.After(standbyAfter):
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), grace)
	defer cancel()
	standby, err := s.conn.Shell(ctx)
	if err != nil {
		return // the batch does not depend on it
	}
	defer func() { _ = standby.Close() }()
	ended := make(chan struct{})
	go func() { _, _ = io.Copy(io.Discard, standby.Stderr) }()
	go func() {
		_, _ = io.Copy(io.Discard, standby.Stdout)
		close(ended)
	}()
	go func() { // a write may block, until the shell is closed
		_, _ = fmt.Fprintf(standby.Stdin, "%strap 'stop_script %d %d patiently' 0; trap '' HUP\n",
			wire.Pristine+procgroup.Stop, s.wire.Process(), s.wire.Group())
		<-done
		_, _ = io.WriteString(standby.Stdin, "trap - 0; exit\n")
	}()
	<-done
	select { // closing it any sooner would look like the end of this process
	case <-ended:
	case <-time.After(grace):
	}
}
