package sshx

import (
	"context"
	"errors"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/melbahja/goph"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// contact is one login to a host, which may be the first. A host that is met for the
// first time may be an impostor: it gets no password, unless accept-new was asked for by
// name.
type contact struct {
	*login
	host string // inventory name

	stranger ssh.PublicKey // the host's key, if no user has confirmed it; set by the first key exchange
	booting  bool          // pam_nologin has turned the login away
	withheld bool          // the host has asked for a password
	changed  atomic.Bool   // its key differs from the recorded one, which ssh_config tolerates

	recording sync.Once
	recorded  error
}

// check is the callback of the handshake, and of each later exchange of keys.
func (c *contact) check(ctx context.Context, key ssh.PublicKey) error {
	keys := c.hostKeys
	key, err := c.rules.check(key)
	switch {
	case err != nil:
		return err
	case keys.pinned != nil:
		return keys.comparePinned(plainKey(key))
	case keys.policy == inventory.Off:
		return nil
	case c.stranger != nil && same(c.stranger, plainKey(key)):
		return nil
	case c.stranger != nil:
		return errors.New("the host key has changed since the last connection")
	}
	err = keys.compare(key)
	key = plainKey(key)
	var unknown *transport.HostKeyError
	switch {
	case err == nil && keys.isNew(key):
		c.stranger = key
		return nil
	case keys.lenient && errors.As(err, &unknown) && unknown.Line != 0 && c.password == "" && !c.sudoes:
		c.changed.Store(true)
		return nil
	case err == nil, keys.policy != inventory.AcceptNew, !errors.As(err, &unknown), unknown.Line != 0:
		return err
	}
	c.stranger = key
	if !keys.trustNew && (c.password != "" || c.sudoes) {
		return nil // it is only recorded if it wants no password: the next run would send that
	}
	return c.record(ctx)
}

// record puts the key of a host that was unknown on record.
func (c *contact) record(ctx context.Context) error {
	c.recording.Do(func() {
		var added bool
		if c.stranger == nil || c.hostKeys.lenient && c.hostKeys.files[0] == os.DevNull {
			return
		}
		if added, c.recorded = c.hostKeys.record(c.stranger); added {
			e := c.refusal()
			transport.TellNewHostKey(ctx, transport.NewHostKey{Host: c.host, Name: e.Host, Type: e.Type, Fingerprint: e.Got, File: e.File})
		}
	})
	if c.hostKeys.lenient && errors.As(c.recorded, new(*knownHostsError)) {
		return nil
	}
	return c.recorded
}

func (c *contact) banner(text string) error {
	c.booting = c.booting || strings.Contains(text, "System is booting up")
	return nil
}

// forwards reports whether the host may use the agent.
func (c *contact) forwards() bool { return c.forwarded != "" && !c.changed.Load() }

// trusted reports whether the host may get passwords.
func (c *contact) trusted() bool { return c.stranger == nil || c.hostKeys.trustNew }

// refusal is the error of a host that wants a password and gets none.
func (c *contact) refusal() *transport.UnknownHostError {
	k := c.hostKeys
	return &transport.UnknownHostError{Host: recordName(k.host, k.port), File: k.files[0], Type: c.stranger.Type(), Got: ssh.FingerprintSHA256(c.stranger)}
}

// passwords returns the two ways to log in with the password, by name. A host that must
// not get it is refused when it asks.
func (c *contact) passwords() map[string]ssh.AuthMethod {
	both := goph.KeyboardInteractive(c.password)
	if !c.trusted() {
		refuse := func() error {
			c.withheld = true
			return c.refusal()
		}
		both = goph.Auth{
			ssh.PasswordCallback(func() (string, error) { return "", refuse() }),
			ssh.KeyboardInteractive(func(_, _ string, questions []string, _ []bool) ([]string, error) {
				if strings.Contains(strings.ToLower(strings.Join(questions, "\n")), "password") {
					return nil, refuse()
				}
				return make([]string, len(questions)), nil
			}),
		}
	}
	return map[string]ssh.AuthMethod{"password": both[0], "keyboard-interactive": both[1]}
}

// hostKeyCallback binds check to the context of the login.
func (c *contact) hostKeyCallback(ctx context.Context) ssh.HostKeyCallback {
	return func(_ string, _ net.Addr, key ssh.PublicKey) error { return c.check(ctx, key) }
}
