package sshx

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/identity"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshkey"
)

// methodOrder returns the ways to log in, the likeliest first: each that the host
// refuses costs round trips, and counts against its MaxAuthTries. What was
// given for this host is likelier than the keys that everyone has.
func (l *login) methodOrder() ([]string, error) {
	order := []string{"password", "keyboard-interactive", "publickey"}
	cause := l.settings.Get("preferredauthentications")
	switch {
	case cause.Given():
		order = strings.Split(cause.Value(), ",")
	case l.keysOnly:
		order = []string{"publickey", "password", "keyboard-interactive"}
	}
	switches := map[string]string{"publickey": "pubkeyauthentication", "password": "passwordauthentication", "keyboard-interactive": "kbdinteractiveauthentication"}
	order = slices.DeleteFunc(order, func(method string) bool {
		if switches[method] == "" || method != "publickey" && l.password == "" {
			return true
		}
		o := l.settings.Get(switches[method])
		if o.Off() {
			cause = o
		}
		return o.Off()
	})
	if l.ownKey && !slices.Contains(order, "publickey") { // the inventory overrides
		order = append(order, "publickey")
	}
	if len(order) == 0 {
		return nil, cause.Errorf("no way to log in is left: hrun needs a key, or a password from the inventory or a prompt; %s", sshconfig.UseSystem)
	}
	return order, nil
}

// nextMethod chooses each way to log in when it is due: only the host's key decides
// whether the host may get the password.
func (c *contact) nextMethod(agent *identity.Agent) ssh.ClientAuthCallback {
	return func(so *ssh.ClientAuthContext) (ssh.AuthMethod, error) {
		c.allowed = so.AllowedMethods
		for _, name := range c.order {
			switch {
			case !slices.Contains(so.AllowedMethods, name) || slices.Contains(so.TriedMethods, name):
			case name == "publickey":
				return ssh.PublicKeysCallback(func() ([]ssh.Signer, error) { return c.signers(agent) }), nil
			default:
				return c.passwords()[name], nil
			}
		}
		return nil, nil
	}
}

// signers returns the keys to offer. A certificate that is issued for this login comes first.
func (l *login) signers(agent *identity.Agent) ([]ssh.Signer, error) {
	now := l.now()
	var issued, held []ssh.Signer
	var agentErr error
	if l.authority != nil {
		signer, err := l.authority.issue(l, now)
		if err != nil {
			return nil, err
		}
		issued = []ssh.Signer{signer}
	}
	if !l.keysOnly || l.certificates != nil || slices.ContainsFunc(l.keys, (*identity.Key).NeedsAgent) {
		held, agentErr = agent.Signers()
	}
	offer, unusable := identity.Offer(l.keys, l.certificates, held, l.keysOnly, now)
	all := l.algorithms.Restrict(slices.Concat(issued, offer))
	all = slices.DeleteFunc(all, func(s ssh.Signer) bool {
		return sshkey.ShortRSA(s.PublicKey(), l.settings.Get("requiredrsasize").Number())
	})
	if len(all) > 0 {
		return all, nil
	}
	if unusable != nil {
		return nil, unusable
	}
	return nil, agentErr
}

// authHint lists the credentials that were offered in a refused login.
func (l *login) authHint(err error) string {
	var unusable *identity.UnusableError
	if errors.As(err, &unusable) {
		return unusable.Hint()
	}
	now := l.now()
	var hints, offered []string
	if l.authority != nil {
		hints = append(hints, l.authority.hint(l.user, now))
		offered = append(offered, "a certificate")
	}
	for _, k := range l.keys {
		if e := k.CheckValidity(now); e != nil {
			hints = append(hints, e.Hint())
		}
		switch {
		case k.Exposed != 0:
			hints = append(hints, fmt.Sprintf("the key %s was not offered, because others can read it: chmod 600 %[1]s", k.File))
		case k.AgentOnly:
			offered = append(offered, k.File+" (only if the agent holds it)")
		case k.Locked:
			offered = append(offered, k.File+" (only if the agent holds it: it needs a passphrase)")
		default:
			offered = append(offered, k.File)
		}
	}
	if l.agentSocket != "" && !l.keysOnly {
		offered = append(offered, "the keys of the agent")
	}
	if !slices.Contains(l.order, "publickey") {
		offered = nil
	}
	if slices.ContainsFunc(l.order, func(method string) bool { return method != "publickey" }) {
		offered = append(offered, "a password")
	}
	if len(offered) == 0 {
		return "there is no key and no password to offer: name a key file, start an agent, or give a password"
	}
	return strings.Join(append(hints, fmt.Sprintf("offered to user %s: %s", l.user, strings.Join(offered, ", "))), "; ")
}

// lackingHint names the ways to log in that the host has offered, and that only ssh itself has. It may be empty.
func (l *login) lackingHint() string {
	names := map[string]string{"gssapi-with-mic": "Kerberos", "hostbased": "host-based logins", "keyboard-interactive": "prompts, such as for a one-time code"}
	var lacking []string
	for _, method := range l.allowed {
		if names[method] != "" {
			lacking = append(lacking, names[method])
		}
	}
	if lacking == nil {
		return ""
	}
	return "; the host also offers " + strings.Join(lacking, " and ") + ", which hrun's own client lacks; " + sshconfig.UseSystem
}
