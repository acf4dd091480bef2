// Package password limits how often a run sends a become password that may be wrong. Hosts lock an
// account after a few wrong ones, and a central directory adds up those of all its hosts.
package password

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/inventory"
)

// trialHosts is how many hosts get a password, one after the other, before all do. The second keeps
// one host with a password of its own from failing the rest. Three failures commonly lock an account.
const trialHosts = 2

// Refusals are what a run has learned about its passwords. They outlast connections, so they reach a
// transport in the context. The zero value is empty, and safe for concurrent use.
type Refusals struct {
	mu      sync.Mutex
	records map[credential]*record
}

// credential is a password, and the account that it is checked for.
type credential struct {
	account  string
	password inventory.Password
}

type host struct{ name, address string }

// record is the history of one credential.
type record struct {
	hosts     map[host]*standing
	accepted  bool     // by any host
	refusedBy []string // the names of hosts
	pending   int      // attempts
	finished  int
	changed   chan struct{} // closed and replaced when an attempt finishes
}

// standing is the history of a credential on one host.
type standing struct {
	pending int
	worked  []inventory.Become // since the last attempt that did not
	refusal *Refusal
}

// Refusal says that a password counts as wrong, and is not sent.
type Refusal struct {
	Detail string // empty if the host itself has called it wrong
}

func (r *Refusal) Error() string { return "the password was refused" }

// Outcome is how an attempt with a password has ended.
type Outcome int

// The outcomes.
const (
	Accepted    Outcome = iota
	Wrong               // the host has said so, or has asked again
	Failed              // the program has failed, for a reason that hrun cannot tell
	Interrupted         // by a timeout, a signal or the end of the connection
)

// Login is what one login to a host knows of the refusals.
type Login struct {
	all  *Refusals
	host host
	user string
}

// Of returns the part for a login.
func (r *Refusals) Of(h inventory.Host) Login {
	c := h.Connection
	return Login{all: r, host: host{h.Name, c.Address}, user: cmp.Or(c.Container.User, c.User)}
}

type contextKey struct{}

// With returns a context for starting the shells of a login.
func With(ctx context.Context, l Login) context.Context {
	return context.WithValue(ctx, contextKey{}, l)
}

// From returns what [With] has stored, or a login that shares nothing with others.
func From(ctx context.Context) Login {
	if l, ok := ctx.Value(contextKey{}).(Login); ok {
		return l
	}
	return Login{all: &Refusals{}}
}

// Refusal returns why the host must not get the password of b, or nil if it has not refused it.
func (l Login) Refusal(b inventory.Become) *Refusal {
	l.all.mu.Lock()
	defer l.all.mu.Unlock()
	_, here := l.lookUp(b)
	return here.refusal
}

// Missing records that the host needs a password, and that b has none.
func (l Login) Missing(b inventory.Become) {
	l.all.mu.Lock()
	defer l.all.mu.Unlock()
	_, here := l.lookUp(b)
	here.refusal = &Refusal{}
}

// Begin waits until the host may get the password of b. The caller must then send it, and call
// [Login.Finish]. The error is a [*Refusal], or the cause of the context.
func (l Login) Begin(ctx context.Context, b inventory.Become) error {
	for ctx.Err() == nil {
		changed, err := l.admit(b)
		if changed == nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return context.Cause(ctx)
}

// admit begins an attempt or refuses it, unless that depends on a pending one. It then returns a
// channel to wait for.
func (l Login) admit(b inventory.Become) (<-chan struct{}, error) {
	l.all.mu.Lock()
	defer l.all.mu.Unlock()
	r, here := l.lookUp(b)
	onTrial := !r.accepted && r.finished < trialHosts
	switch {
	case here.refusal != nil:
		return nil, here.refusal
	case !r.accepted && len(r.refusedBy) >= trialHosts:
		hosts := strings.Join(slices.Sorted(slices.Values(r.refusedBy[:trialHosts])), " and ")
		return nil, &Refusal{Detail: hosts + " have refused it, so this host did not get it"}
	case onTrial && r.pending > 0, len(here.worked) == 0 && here.pending > 0:
		return r.changed, nil
	}
	r.pending++
	here.pending++
	return nil, nil
}

// Finish records the outcome of an attempt, and reports whether the password now counts as refused.
//
// It does whenever no shell came of it, since the host may have counted a failure. Only a password
// that has just worked there gets another attempt, if something else is the likelier cause.
func (l Login) Finish(b inventory.Become, o Outcome) (refused bool) {
	l.all.mu.Lock()
	defer l.all.mu.Unlock()
	r, here := l.lookUp(b)
	r.pending--
	here.pending--
	r.finished++
	close(r.changed)
	r.changed = make(chan struct{})

	workedThisWay := slices.Contains(here.worked, b)
	if o == Accepted {
		r.accepted = true
		if !workedThisWay {
			here.worked = append(here.worked, b)
		}
		return false
	}
	otherCause := o == Interrupted || o == Failed && !workedThisWay
	excused := otherCause && len(here.worked) > 0
	here.worked = nil
	if excused {
		return false
	}
	here.refusal = &Refusal{}
	if o != Wrong {
		here.refusal.Detail = "presumably: an earlier attempt with it has failed"
	}
	if o != Interrupted {
		r.refusedBy = append(r.refusedBy, l.host.name)
	}
	return true
}

// lookUp returns the history of the password of b. sudo and doas check that of the login user,
// whichever user they become, and su that of the other user.
func (l Login) lookUp(b inventory.Become) (*record, *standing) {
	c := credential{l.user, b.Password}
	if b.Method == "su" {
		c.account = cmp.Or(b.User, "root")
	}
	if l.all.records == nil {
		l.all.records = map[credential]*record{}
	}
	r := l.all.records[c]
	if r == nil {
		r = &record{hosts: map[host]*standing{}, changed: make(chan struct{})}
		l.all.records[c] = r
	}
	if r.hosts[l.host] == nil {
		r.hosts[l.host] = &standing{}
	}
	return r, r.hosts[l.host]
}
