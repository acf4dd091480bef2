// Package pool keeps connections open between runs, so that a program that runs often
// does not log in each time.
package pool

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Pool holds at most one idle connection for each host. A connection serves one run at a
// time, and only while the [inventory.Connection] of the host and of its bastions, and
// their settings in ssh_config, are unchanged; for kinds other than SSH, the host's
// variables must be unchanged too. Runs that share a pool share their logins,
// whatever keys their dialers have.
//
// The zero value is ready to use. A Pool is safe for concurrent use.
type Pool struct {
	// MaxAge is how long after its login a connection is reused. It bounds how long a
	// revoked key, or the old groups of the login user, stay in effect. Zero means
	// 10 minutes.
	MaxAge time.Duration

	mu     sync.Mutex
	idle   map[string]*login // by host name
	closed bool
}

// login is a connection that the pool owns.
type login struct {
	conn    transport.Conn
	host    inventory.Host
	target  target
	expires time.Time
	timer   *time.Timer // closes it while it is idle
}

// Dialer returns a dialer for one run, which uses next if the pool has no working
// connection. A run that dials a host again, as after a reboot, gets a new connection.
// Bastion must resolve the entries of Via as next does; it may be nil if there are none.
func (p *Pool) Dialer(next transport.Dialer, bastion func(hop string) (inventory.Host, bool)) transport.Dialer {
	return &dialer{pool: p, next: next, bastion: bastion}
}

// Close closes the idle connections. Those in use are closed when their runs end.
func (p *Pool) Close() error {
	p.mu.Lock()
	idle := p.idle
	p.idle, p.closed = nil, true
	p.mu.Unlock()
	var errs []error
	for _, l := range idle {
		l.timer.Stop()
		errs = append(errs, l.conn.Close())
	}
	return errors.Join(errs...)
}

// take removes the host's idle connection from the pool. It returns nil if there is none.
func (p *Pool) take(host string) *login {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.idle[host]
	if l != nil {
		l.timer.Stop()
		delete(p.idle, host)
	}
	return l
}

// keep makes a connection idle, and reports whether the pool had a use for it.
func (p *Pool) keep(l *login) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	left := time.Until(l.expires)
	if p.closed || left <= 0 || p.idle[l.host.Name] != nil {
		return false
	}
	if p.idle == nil {
		p.idle = map[string]*login{}
	}
	p.idle[l.host.Name] = l
	l.timer = time.AfterFunc(left, func() {
		if expired := p.take(l.host.Name); expired != nil {
			_ = expired.conn.Close()
		}
	})
	return true
}

type dialer struct {
	pool    *Pool
	next    transport.Dialer
	bastion func(hop string) (inventory.Host, bool)
	dialled sync.Map // host names
}

func (d *dialer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	_, again := d.dialled.LoadOrStore(h.Name, true)
	to := d.target(ctx, h)
	if idle := d.pool.take(h.Name); idle != nil {
		l := &lease{pool: d.pool, login: idle}
		if !again && reflect.DeepEqual(idle.target, to) && l.works(ctx) {
			return l, nil
		}
		_ = idle.conn.Close()
	}
	conn, err := d.next.Dial(ctx, h)
	if err != nil {
		return nil, err
	}
	expires := time.Now().Add(cmp.Or(d.pool.MaxAge, 10*time.Minute))
	return &lease{pool: d.pool, login: &login{conn: conn, host: h, target: to, expires: expires}}, nil
}

func (d *dialer) Route(ctx context.Context, h inventory.Host) transport.Route {
	return transport.RouteOf(ctx, d.next, h)
}

// target is what decides which machine a connection leads to. The same name and address
// behind another bastion is another machine.
type target struct {
	connection inventory.Connection
	route      string
	bastions   map[string]inventory.Connection
	vars       inventory.Vars // from which a program's own dialer may take the address
}

func (d *dialer) target(ctx context.Context, h inventory.Host) target {
	t := target{connection: h.Connection, route: d.Route(ctx, h).Key, bastions: map[string]inventory.Connection{}}
	if h.Connection.Kind != inventory.SSH {
		t.vars = h.Vars
	}
	for hops := slices.Clone(h.Connection.Via); len(hops) > 0 && d.bastion != nil; hops = hops[1:] {
		if _, seen := t.bastions[hops[0]]; !seen {
			b, _ := d.bastion(hops[0])
			t.bastions[hops[0]] = b.Connection
			hops = append(hops, b.Connection.Via...)
		}
	}
	return t
}
