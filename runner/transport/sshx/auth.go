package sshx

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport"
)

// methodOrder returns the ways to log in, the likeliest first: each that the host
// refuses costs round trips, and counts against its MaxAuthTries. What was
// given for this host is likelier than the keys that everyone has.
func (l *login) methodOrder() ([]string, error) {
	order := []string{"password", "keyboard-interactive", "publickey"}
	culprit := l.settings.Get("preferredauthentications")
	switch {
	case culprit.Given():
		order = strings.Split(culprit.Value(), ",")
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
			culprit = o
		}
		return o.Off()
	})
	if l.ownKey && !slices.Contains(order, "publickey") { // the inventory overrides
		order = append(order, "publickey")
	}
	if len(order) == 0 {
		return nil, culprit.Errorf("no way to log in is left: hrun needs a key, or a password from the inventory or a prompt")
	}
	return order, nil
}

// nextMethod chooses each way to log in when it is due: only the host's key decides
// whether the host may get the password.
func (c *contact) nextMethod(agent *agentConn) ssh.ClientAuthCallback {
	return func(so *ssh.ClientAuthContext) (ssh.AuthMethod, error) {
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

// signers returns the keys in the order in which ssh(1) offers them: those
// that lie both in a file and in the agent, the agent's others, the other
// files. A certificate goes before its key, and one that is made for this login
// before all.
func (l *login) signers(agent *agentConn) ([]ssh.Signer, error) {
	now := l.now()
	var made, held []ssh.Signer
	var agentErr error
	if l.authority != nil {
		signer, err := l.authority.issue(l, now)
		if err != nil {
			return nil, err
		}
		made = []ssh.Signer{signer}
	}
	if !l.keysOnly || l.certificates != nil || slices.ContainsFunc(l.keys, func(k *key) bool { return k.signer == nil }) {
		held, agentErr = agent.signers()
	}
	var both, files []ssh.Signer
	unusable := &unusableError{}
	for _, k := range l.keys {
		i := slices.IndexFunc(held, k.belongsTo)
		switch {
		case i >= 0:
			both = append(both, k.withCertificate(held[i], now)...)
			held = slices.Delete(held, i, i+1)
		case k.signer != nil:
			files = append(files, k.withCertificate(k.signer, now)...)
		case k.exposed != 0 || k.locked || k.agentOnly:
			unusable.keys = append(unusable.keys, k)
		}
	}
	certified := l.certified(slices.Concat(both, held, files))
	if l.keysOnly {
		held = nil
	}
	all := l.algorithms.restrict(slices.Concat(made, certified, both, held, files))
	all = slices.DeleteFunc(all, func(s ssh.Signer) bool { return shortRSA(s.PublicKey(), l.settings.Get("requiredrsasize").Number()) })
	if len(all) > 0 {
		return all, nil
	}
	if len(unusable.keys) > 0 {
		return nil, unusable
	}
	return nil, agentErr
}

// unusableError says that there are only keys that cannot be used: they need a
// passphrase, or others can read them.
type unusableError struct{ keys []*key }

func (e *unusableError) Error() string {
	var reasons []string
	for _, k := range e.keys {
		if k.exposed != 0 {
			reasons = append(reasons, fmt.Sprintf("others can read the private key %s (mode %04o), so it is not used", k.file, k.exposed))
		} else if k.agentOnly {
			reasons = append(reasons, fmt.Sprintf("the key %s can be used only through the agent", k.file))
		} else {
			reasons = append(reasons, fmt.Sprintf("the key %s is protected by a passphrase", k.file))
		}
	}
	return strings.Join(reasons, "; ")
}

func (e *unusableError) Is(target error) bool { return target == transport.ErrLoginRefused }

func (e *unusableError) hint() string {
	var exposed, locked, cures []string
	for _, k := range e.keys {
		if k.exposed != 0 {
			exposed = append(exposed, k.file)
		} else {
			locked = append(locked, k.file)
		}
	}
	if exposed != nil {
		cures = append(cures, "make it private: chmod 600 "+strings.Join(exposed, " "))
	}
	if locked != nil {
		cures = append(cures, "load it into the agent: ssh-add "+strings.Join(locked, " "))
	}
	return strings.Join(cures, "; ")
}

// authHint lists the credentials that were offered in a refused login.
func (l *login) authHint(err error) string {
	var unusable *unusableError
	if errors.As(err, &unusable) {
		return unusable.hint()
	}
	now := l.now()
	var hints, offered []string
	if l.authority != nil {
		hints = append(hints, l.authority.hint(l.user, now))
		offered = append(offered, "a certificate")
	}
	for _, k := range l.keys {
		if e := k.lapsed(now); e != nil {
			hints = append(hints, e.hint())
		}
		switch {
		case k.exposed != 0:
			hints = append(hints, fmt.Sprintf("the key %s was not offered, because others can read it: chmod 600 %[1]s", k.file))
		case k.agentOnly:
			offered = append(offered, k.file+" (only if the agent holds it)")
		case k.locked:
			offered = append(offered, k.file+" (only if the agent holds it: it needs a passphrase)")
		default:
			offered = append(offered, k.file)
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
