package sshx

import (
	"context"
	"fmt"
	"net"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/stream"
)

// hop is one login: to a bastion or to a host.
type hop struct {
	host    inventory.Host
	bastion bool // other hosts are reached through it
	dial    stream.DialFunc
	before  string // the key of the way to it; empty for the first hop

	settings     *sshconfig.Settings
	jump         string        // FILE:LINE of the ProxyJump that names it; empty if the inventory does
	proxyCommand string        // with its tokens expanded
	timeout      time.Duration // ConnectTimeout; 0 means none
	lenient      bool          // ssh_config has StrictHostKeyChecking no
}

// name is what the hop is asked for by, and what its key is on record for.
func (h hop) name() string {
	if h.host.Connection.Address != "" {
		return h.host.Connection.Address
	}
	return h.host.Name
}

// address is the name with the port.
func (h hop) address() string {
	port := h.host.Connection.Port
	if port == 0 {
		port = 22
	}
	return net.JoinHostPort(h.name(), strconv.Itoa(port))
}

// server identifies the sshd whose MaxStartups limits this login. If the ProxyCommand is
// ssh, that is the bastion, which sees a new login for every host.
func (h hop) server() string {
	if program, _, _ := strings.Cut(h.proxyCommand, " "); path.Base(program) == "ssh" {
		return h.settings.Get("proxycommand").Value()
	}
	return h.before + "\x00" + h.address()
}

// connect dials the hop and logs in, retrying if its sshd is overloaded. The error is a
// *hopError.
func (d *Dialer) connect(ctx context.Context, h hop) (*client, error) {
	login, err := d.login(ctx, h)
	if err != nil {
		return nil, &hopError{hop: h.host.Name, err: err, hint: setupHint(err)}
	}
	for attempt := 1; ; attempt++ {
		c, busy, err := d.try(ctx, h, login)
		if err == nil {
			return c, nil
		}
		if !busy || attempt == attempts || backOff(ctx, attempt) != nil {
			hint := login.hint(err)
			if busy {
				hint = turnedAwayHint
			}
			return nil, &hopError{hop: h.blame(err), err: err, hint: h.withOrigins(hint)}
		}
	}
}

// try dials and logs in once. It says whether the sshd refused to talk at all.
func (d *Dialer) try(ctx context.Context, h hop, l *login) (c *client, busy bool, err error) {
	end, err := d.handshakes.begin(ctx, h.server())
	if err != nil {
		return nil, false, fmt.Errorf("waiting for other handshakes with %s: %w", h.address(), err)
	}
	defer func() { end(busy) }()
	network, err := h.open(ctx)
	if err != nil {
		return nil, h.before == "" && h.proxyCommand == "" && stream.Dropped(err), fmt.Errorf("connect to %s: %w", h.address(), causeOf(ctx, err))
	}
	arrivals := &arrivals{Conn: network}
	watched := &greetedConn{Conn: arrivals}
	contact := &contact{login: l, host: h.host.Name, hostKey: l.hostKeys.Begin(h.host.Name, l.password != "" || l.sudoPassword)}
	ctx, stop := h.limit(ctx, watched.greeted)
	defer stop()
	sshClient, err := contact.handshake(ctx, watched, h.address())
	if err != nil {
		busy, err = !watched.greeted() && stream.Dropped(err), causeOf(ctx, err)
		_ = network.Close()
		if !watched.greeted() {
			outcome := stream.ProxyOutcome(network) // do not repeat a command that failed: it may have prompted
			busy, err = busy && outcome == "", stream.WithOutcome(err, outcome)
		}
		return nil, busy, fmt.Errorf("log in to %s: %w", h.address(), err)
	}
	c = newClient(sshClient, h, arrivals, d.keepAlive(h))
	c.contact = contact
	return c, false, nil
}
