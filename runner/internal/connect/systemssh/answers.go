package systemssh

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// answers decides who answers the questions of one login: the inventory, the host key policy or the user.
type answers struct {
	dialer *Dialer
	route  route
	tell   func(transport.NewHostKey)
	asked  sync.Map // by question
}

var (
	hostKeyQuestion = lazyregexp.New(`(?s)^The authenticity of host '([^' ]+).*?\n(\S+) key fingerprint is:? ([^\s.]+)`)

	// The first form is ssh's own. In the second, ssh names the account and the server chooses the rest.
	passwordQuestion = lazyregexp.New(`^(?:([^(].*)'s password|(?:\(([^)]*)\) )?(?:LDAP )?[Pp]assword(?: for \S+)?): ?$`)
)

// to returns the answer to a question. An error ends the ssh that has asked.
func (a *answers) to(ctx context.Context, q question) (string, error) {
	user := a.dialer.User
	if a.route.target().settings["batchmode"] == "yes" {
		user = nil
	}
	if q.notice {
		user.tell(q.text)
		return "", nil
	}
	if m := hostKeyQuestion().FindStringSubmatch(q.text); m != nil {
		return "yes", a.admit(ctx, user, q.text, &transport.UnknownHostError{Host: m[1], Type: m[2], Got: m[3]})
	}
	if strings.HasPrefix(q.text, "Enter passphrase for key ") {
		return user.passphrase(ctx, q.text, a.repeats(q)), nil
	}
	if h, ok := a.wantsPasswordOf(q.text); ok {
		q.text = h.host.Name
		return a.password(h, a.repeats(q))
	}
	answer, err := user.ask(ctx, q.text, false)
	if err != nil {
		return "", refusedError{fmt.Errorf("ssh asks %q: %w", strings.TrimSpace(q.text), err)}
	}
	return answer, nil
}

// repeats notes a question, and reports whether its process has asked it before.
func (a *answers) repeats(q question) bool {
	_, before := a.asked.LoadOrStore(q, true)
	return before
}

// wantsPasswordOf returns the host whose password from the inventory answers a question. The ssh of a
// bastion asks too, and must not get that of another machine.
func (a *answers) wantsPasswordOf(text string) (hop, bool) {
	m := passwordQuestion().FindStringSubmatch(text)
	if m == nil {
		return hop{}, false
	}
	target := a.route.target()
	if len(a.route) == 1 && len(target.settings) > 0 && target.settings["proxyjump"]+target.settings["proxycommand"] == "" {
		return target, target.host.Connection.Password != ""
	}
	var found []hop
	for _, h := range a.route {
		if cmp.Or(m[1], m[2]) == cmp.Or(h.settings["user"], h.host.Connection.User)+"@"+h.keyName() {
			found = append(found, h)
		}
	}
	differs := func(h hop) bool { return h.host.Connection.Password != found[0].host.Connection.Password }
	if len(found) == 0 || slices.ContainsFunc(found, differs) {
		return hop{}, false
	}
	return found[0], found[0].host.Connection.Password != ""
}

// keyName returns what ssh calls the host in its questions.
func (h hop) keyName() string {
	return cmp.Or(h.settings["hostkeyalias"], h.settings["hostname"], h.destination)
}

func (a *answers) password(h hop, again bool) (string, error) {
	if err := a.dialer.unconfirmed.refusal(h); err != nil {
		return "", err
	}
	password := string(h.host.Connection.Password)
	switch {
	case again: // each attempt counts towards a lockout
		return "", refusedError{errors.New(h.host.Name + " refused the password")}
	case strings.ContainsAny(password, "\r\n\x00"):
		return "", refusedError{errors.New("ssh cannot take a password with a line break or a NUL")}
	}
	return password, nil
}

// admit decides about a new host key. As with hrun's own client, it is recorded without a question, but
// then the host gets no password in this run. A host that has one needs the user's confirmation.
func (a *answers) admit(ctx context.Context, user *User, text string, key *transport.UnknownHostError) error {
	// A bastion of ssh_config has no password from the inventory, and follows the policy of the host behind it.
	h := a.route.target()
	strict := h.host.Connection.HostKeys == inventory.Strict
	h.host = inventory.Host{Name: key.Host, Connection: inventory.Connection{SSHConfig: h.host.Connection.SSHConfig}}
	for _, known := range a.route {
		if name := known.keyName(); key.Host == name || key.Host == "["+name+"]:"+known.settings["port"] || len(known.settings) == 0 {
			h = known
		}
	}
	key.File = h.entry().file
	c := h.host.Connection
	var refusal error
	switch {
	case strict || !strings.Contains(text, "can't be established.\n") || a.dialer.confirmsKeys(ctx, h): // or it has keys of other types
		refusal = &transport.HostKeyError{Host: key.Host, File: cmp.Or(key.File, "known_hosts"), Got: key.Got}
	case c.Password != "" || c.Become.Enabled && c.Become.Password != "":
		refusal = key
	default:
		a.dialer.unconfirmed.add(h, key)
	}
	if refusal != nil {
		answer, _ := user.ask(ctx, text, true)
		if !strings.EqualFold(answer, "yes") && answer != key.Got {
			return refusal
		}
	}
	a.tell(transport.NewHostKey{Host: h.host.Name, Name: key.Host, Type: key.Type, Fingerprint: key.Got, File: key.File})
	return nil
}
