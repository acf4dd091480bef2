// Package sshx opens shells on hosts over SSH, directly or through bastions.
//
// A host is described by its [inventory.Connection], which a [Config] completes from
// ssh_config(5).
package sshx

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/hostkey"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/identity"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/upload"
)

// Dialer connects to hosts over SSH. The zero value connects to hosts without
// bastions. It must not be copied after first use.
//
// A Dialer never sends a password to a host that was unknown when it first
// connected, unless the connection has TrustNew.
//
// Hosts behind a bastion share one connection to it, which is opened for the first
// host and closed with the last.
type Dialer struct {
	// Inventory looks up a bastion, as [inventory.Inventory.Bastion] does. A name that
	// it does not know is dialled as [user@]host[:port] if it has a user, a port or a
	// dot. It may be called by several goroutines at once. Nil means that there are
	// no bastions.
	Inventory func(name string) (inventory.Host, bool)

	// Config selects the ssh_config files. Nil means only a file that a connection names.
	Config *Config

	// DialNetwork opens the connection to the first hop, unless that has a ProxyCommand.
	// Nil means that of a [net.Dialer] that also finds the names that getent(1) knows.
	DialNetwork func(ctx context.Context, network, address string) (net.Conn, error)

	// AgentSocket is the path of the agent's socket. Empty means
	// $SSH_AUTH_SOCK; if that is empty too there is no agent.
	AgentSocket string

	// Authority returns the key of the SSH CA that a Connection names. For every login,
	// that key signs a short-lived certificate for a new key and one user. Authority may
	// be called concurrently. Nil means that there are no SSH CAs.
	Authority func(name string) (ssh.Signer, error)

	// Signers returns the private keys for a host or a bastion. If it returns any, the
	// agent's keys and the default key files are not offered. It may be nil, and is
	// called by several goroutines at once.
	Signers func(context.Context, inventory.Host) ([]ssh.Signer, error)

	// HostKeys returns the keys that a host or a bastion may identify itself with. If it
	// is set, it alone decides: no known_hosts file is read or written, and a host without
	// keys is refused. It is called by several goroutines at once.
	HostKeys func(context.Context, inventory.Host) ([]ssh.PublicKey, error)

	// Operator names the person who logs in, such as ann@control. sshd logs it with each
	// certificate. Empty means the user and the host of this process.
	Operator string

	// Now is the clock for issuing and validating certificates. Nil means [time.Now].
	Now func() time.Time

	// KeepAlive is the interval of keepalive requests. A connection that is silent for
	// three intervals is closed. Zero means ServerAliveInterval, or 15 seconds.
	KeepAlive time.Duration

	// Warn receives, once each, the problems that Check finds on the control node, such
	// as an unreadable @revoked line in known_hosts. It may be nil.
	Warn func(warning string)

	stall      time.Duration // of uploads; 0 means the default
	bastions   bastions
	handshakes handshakes
	known      hostkey.Cache
	keys       identity.Keyring
	warnings   warnings

	configuring sync.Once
	configured  *Config
}

// Dial connects and logs in to h, through the bastions that its Via names. A
// list of several names is the whole way, outermost first. A single name is
// followed further: that bastion's own Via, if it has one, comes before it.
//
// The error is a [*transport.UnreachableError]; its cause may be a
// [*transport.HostKeyError], a [*transport.UnknownHostError], an [*AuthorityError] or a [*CertificateError].
// Every host behind a bastion that cannot be
// reached gets the bastion's error.
func (d *Dialer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	if kind := h.Connection.Kind; kind != inventory.SSH && kind != "ssh" {
		return nil, &transport.UnreachableError{
			Host: h.Name, Hop: h.Name, Err: fmt.Errorf("a connection of kind %q is not an SSH connection", kind),
			Hint: "runner.New and transport.ByKind choose a dialer for each host",
		}
	}
	route, err := d.route(ctx, h)
	if err != nil {
		return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: err}
	}
	c, err := d.reach(ctx, route, false)
	if err != nil {
		return nil, unreachable(h.Name, err)
	}
	c.another = func(ctx context.Context) (*client, error) { return d.reach(ctx, route, false) }
	return &conn{client: c, uploader: upload.New(c.host, c.uploadSession, d.stall), become: h.Connection.Become}, nil
}

// reach connects to the last hop of the route, through the shared connection to the one
// before it. The error is a *hopError.
func (d *Dialer) reach(ctx context.Context, route []hop, bastion bool) (*client, error) {
	route, h := route[:len(route)-1], route[len(route)-1]
	h.bastion = bastion
	if len(route) == 0 {
		h.dial = d.firstHop(h)
		return d.connect(ctx, h)
	}
	b, err := d.join(ctx, route)
	if err != nil {
		return nil, err
	}
	h.dial, h.before = b.client.tunnel, b.key
	c, err := d.connect(ctx, h)
	if err != nil {
		d.leave(b)
		return nil, err
	}
	c.onClose(func() { d.leave(b) })
	return c, nil
}

// unreachable converts a hop's failure to a host error.
func unreachable(host string, err error) error {
	var failed *hopError
	if !errors.As(err, &failed) {
		return &transport.UnreachableError{Host: host, Hop: host, Err: err}
	}
	return &transport.UnreachableError{Host: host, Hop: failed.hop, Err: failed.err, Hint: failed.hint}
}
