package corosync

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"
)

// Device is a quorum device of model net: an arbiter whose vote decides which
// partition continues; see corosync-qdevice(8). The connection requires TLS.
//
// With an even number of nodes, the arbiter gives its one vote to one half
// (ffsplit). With an odd number, it has one vote fewer than there are nodes, so
// the last node that reaches it continues (lms).
type Device struct {
	Address netip.Addr // of the arbiter
	Port    int        // TCP port there; 0 means 5403

	// Prefer is a command that exits 0 on the active node. The arbiter breaks a tie in
	// favor of that half, so that nothing has to move. Use an absolute path, and quote
	// as for exec_NAME in corosync-qdevice(8). If empty, the half with the lowest node
	// id wins.
	Prefer string

	// Timeout is the device's heartbeat timeout, and SyncTimeout is how long corosync
	// waits for its vote after a membership change, both in whole milliseconds. Zero
	// selects corosync's defaults, 10 s and 30 s.
	Timeout, SyncTimeout time.Duration
}

func (d Device) validate() error {
	switch {
	case !d.Address.IsValid() || d.Address.IsUnspecified():
		return errors.New("the arbiter has no address")
	case d.Port < 0 || d.Port > 65535:
		return fmt.Errorf("port %d, want 1 to 65535", d.Port)
	case strings.ContainsAny(d.Prefer, "\n\r{}") || d.Prefer != "" && d.Prefer[0] != '/':
		return fmt.Errorf("command %q: want one line without braces that begins with a path", d.Prefer)
	case d.Timeout < 0 || d.SyncTimeout < 0:
		return fmt.Errorf("timeouts of %v and %v must not be negative", d.Timeout, d.SyncTimeout)
	}
	return nil
}

// Votes returns the number of votes that the device adds.
func (d Device) Votes(nodes int) int {
	if nodes%2 == 0 {
		return 1
	}
	return nodes - 1
}

// Algorithm returns the arbiter's algorithm. The arbiter rejects a node whose
// algorithm differs from the rest of its cluster.
func (d Device) Algorithm(nodes int) string {
	if nodes%2 == 0 {
		return "ffsplit"
	}
	return "lms"
}

// Section returns the quorum.device section of corosync.conf(5) for the given
// number of nodes.
func (d Device) Section(nodes int) (string, error) {
	if err := d.validate(); err != nil {
		return "", fmt.Errorf("quorum device: %w", err)
	}
	return d.section(nodes), nil
}

func (d Device) section(nodes int) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, "  "+format+"\n", args...) }
	line("device {")
	line("  model: net")
	if nodes%2 == 0 {
		line("  votes: %d", d.Votes(nodes)) // lms must have it unsaid
	}
	if d.Timeout > 0 {
		line("  timeout: %d", d.Timeout.Milliseconds())
	}
	if d.SyncTimeout > 0 {
		line("  sync_timeout: %d", d.SyncTimeout.Milliseconds())
	}
	line("  net {")
	line("    host: %s", d.Address)
	if d.Port > 0 {
		line("    port: %d", d.Port)
	}
	line("    tls: required")
	line("    algorithm: %s", d.Algorithm(nodes))
	line("  }")
	if d.Prefer != "" {
		line("  heuristics {")
		line("    mode: sync")
		line("    exec_prefer: %s", d.Prefer)
		line("  }")
	}
	line("}")
	return strings.TrimSuffix(b.String(), "\n")
}
