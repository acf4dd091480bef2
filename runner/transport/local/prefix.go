package local

import (
	"context"
	"errors"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Prefix is a [transport.Dialer] that starts each shell behind a command, such as
// "docker exec -i NAME" or "nsenter -t PID -a". The command must run its remaining
// arguments as they are, pass the three standard streams on, and allocate no terminal.
// sudo runs behind the prefix, and files are uploaded through a shell.
type Prefix func(inventory.Host) []string

// Dial returns a connection to h. An empty prefix makes the host unreachable: its
// work would be done on this machine.
func (p Prefix) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	words := p(h)
	if len(words) == 0 {
		return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: errors.New("the command prefix is empty")}
	}
	return Dialer{}.dial(ctx, h, words)
}
