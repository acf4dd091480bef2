package sshx

import (
	"context"
	"net"
	"strings"

	"github.com/melbahja/goph"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/hostkey"
)

// contact is one attempt to log in to a host.
type contact struct {
	*login
	host    string // inventory name
	hostKey *hostkey.Verification

	booting  bool // pam_nologin has turned the login away
	withheld bool // the host has asked for a password, and may not get it
}

func (c *contact) banner(text string) error {
	c.booting = c.booting || strings.Contains(text, "System is booting up")
	return nil
}

// forwards reports whether the host may use the agent.
func (c *contact) forwards() bool { return c.forwarded != "" && !c.hostKey.Changed() }

// passwords returns the two ways to log in with the password, by name. A host that must
// not get it is refused when it asks.
func (c *contact) passwords() map[string]ssh.AuthMethod {
	both := goph.KeyboardInteractive(c.password)
	if !c.hostKey.Trusted() {
		refuse := func() error {
			c.withheld = true
			return c.hostKey.Refusal()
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

// hostKeyCallback binds the verification to the context of the login.
func (c *contact) hostKeyCallback(ctx context.Context) ssh.HostKeyCallback {
	return func(_ string, _ net.Addr, key ssh.PublicKey) error { return c.hostKey.Check(ctx, key) }
}
