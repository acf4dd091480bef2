// Package password keeps a run from sending a become password that a host has refused. Hosts lock
// an account after a few wrong ones.
package password

import (
	"cmp"
	"context"
	"sync"

	"github.com/hrun-dev/hrun/inventory"
)

// Refusals are the passwords that hosts have refused. They outlast connections, so they reach a
// transport in the context. The zero value is empty, and safe for concurrent use.
type Refusals struct{ refused sync.Map }

// Login is what one login to a host knows of the refusals. The zero value remembers nothing.
type Login struct {
	all                 *Refusals
	host, address, user string
}

// Of returns the part for a login.
func (r *Refusals) Of(h inventory.Host) Login {
	c := h.Connection
	return Login{all: r, host: h.Name, address: c.Address, user: cmp.Or(c.Container.User, c.User)}
}

type contextKey struct{}

// With returns a context for starting the shells of a login.
func With(ctx context.Context, l Login) context.Context {
	return context.WithValue(ctx, contextKey{}, l)
}

// From returns what [With] has stored, or the zero value.
func From(ctx context.Context) Login {
	l, _ := ctx.Value(contextKey{}).(Login)
	return l
}

// Refuse records that the host has refused the password of b.
func (l Login) Refuse(b inventory.Become) {
	if l.all != nil {
		l.all.refused.Store(l.attempt(b), true)
	}
}

// Refused reports whether the host has refused the password of b for the account that would check it.
func (l Login) Refused(b inventory.Become) bool {
	if l.all == nil {
		return false
	}
	_, refused := l.all.refused.Load(l.attempt(b))
	return refused
}

type attempt struct {
	host, address, account string
	password               inventory.Password
}

// attempt names the login user for sudo and doas, whichever user they become. su checks the password
// of the other user.
func (l Login) attempt(b inventory.Become) attempt {
	a := attempt{l.host, l.address, l.user, b.Password}
	if b.Method == "su" {
		a.account = cmp.Or(b.User, "root")
	}
	return a
}
