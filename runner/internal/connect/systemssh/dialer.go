// Package systemssh opens shells through the ssh(1) of the control node.
//
// A login is one ssh process with an idle shell. It is the master connection of the ssh processes
// that run the real shells, so the user authenticates once, and forwarded ports outlast any one shell.
// It ends with its standard input, and therefore with hrun. If a wrapper or the host allows no
// multiplexing, ssh logs in again for each shell.
//
// No process has a terminal. Their questions reach hrun through SSH_ASKPASS.
package systemssh

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/newlogin"
	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/internal/connect/routekey"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Dialer reaches the SSH hosts of one run. It must not be copied after first use.
type Dialer struct {
	BuiltIn transport.Dialer // for the hosts that [Dialer.Serves] rejects
	Bastion func(hop string) (inventory.Host, bool)
	Config  string // replaces the hosts' ssh_config files; may be empty
	User    *User

	Timeout      time.Duration // of a login, without the time for which it waits for the user
	FixedTimeout bool          // ConnectTimeout does not extend it
	AlwaysNew    bool          // connections outlive the run, so none may share its login

	resolver    sshconfig.Resolver
	settings    sync.Map // by command line
	versioned   sync.Map // the programs that have been asked for their version
	queues      sync.Map // see [Dialer.queue]
	unconfirmed unconfirmedKeys

	mu     sync.Mutex
	shared map[string]*login // by host name; nil if its next login must be new
}

// Serves reports whether a program logs in to the host. The error says why none does, although the host
// or a bastion names one.
func (d *Dialer) Serves(h inventory.Host) (bool, error) {
	hosts := d.chain(h)
	program := programOf(hosts)
	if program == "" || h.Connection.Kind != inventory.SSH {
		return false, nil
	}
	if slices.ContainsFunc(hosts, hasKeyInMemory) {
		return false, fmt.Errorf("%s cannot use hrun_ssh_ca or ansible_private_key, so hrun's own client logs in to the hosts that need them", program)
	}
	for _, h := range hosts {
		if hasArguments(h.Connection.SSHProgram) {
			return false, errors.New("ssh_executable takes no arguments, so hrun's own client logs in; move them to ssh_extra_args or a wrapper")
		}
	}
	if _, err := exec.LookPath(program); err != nil && isPlain(program) {
		return false, fmt.Errorf("%s is not installed, so hrun's own client logs in", program)
	}
	return true, nil
}

// hasArguments tells a command line from the path of a program that has a space in it.
func hasArguments(program string) bool {
	if !strings.ContainsAny(program, " \t") {
		return false
	}
	_, err := exec.LookPath(program)
	return err != nil
}

func hasKeyInMemory(h inventory.Host) bool {
	_, short := h.Vars["ansible_private_key"]
	_, long := h.Vars["ansible_ssh_private_key"]
	return short || long || h.Connection.PrivateKey != "" || h.Connection.Authority != ""
}

// isPlain reports whether hrun's own client can stand in for the program.
func isPlain(program string) bool { return filepath.Base(program) == "ssh" }

// patience is how long a login may wait for the user, and for its turn at a bastion.
const patience = 10 * time.Minute

// Route implements [transport.Router].
func (d *Dialer) Route(ctx context.Context, h inventory.Host) transport.Route {
	if serves, _ := d.Serves(h); !serves {
		return transport.RouteOf(ctx, d.BuiltIn, h)
	}
	r, err := d.route(ctx, h)
	if err != nil {
		return transport.Route{Key: err.Error()} // Dial reports it
	}
	s := r.target().settings
	return transport.Route{Key: routekey.New(s["user"], s.number("port"), r.key()), Timeout: patience}
}

// Dial connects to h. The accounts of a host share a login until one of their connections is closed.
// Only the first login may go through a master connection of the user's.
func (d *Dialer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	ctx = password.WithUnconfirmed(ctx, &d.unconfirmed.byEntry)
	if serves, _ := d.Serves(h); !serves {
		return d.BuiltIn.Dial(ctx, h)
	}
	r, err := d.route(ctx, h)
	if err != nil {
		return nil, unreachable(h.Name, err)
	}
	l, err := d.loginFor(ctx, r)
	key, unknown := errors.AsType[*transport.UnknownHostError](err)
	if unknown && !d.unconfirmed.has(key) && isPlain(r.target().program) {
		// Unlike ssh, hrun's own client can find out whether a password is needed before it records a key.
		ctx, cancel := context.WithTimeout(ctx, d.Timeout)
		defer cancel()
		if c, err := d.BuiltIn.Dial(ctx, h); err == nil {
			for _, recorded := range r {
				if recorded.entry().name == key.Host {
					d.unconfirmed.add(recorded, key)
				}
			}
			return c, nil
		}
	}
	if err != nil {
		return nil, unreachable(h.Name, err)
	}
	return newConn(l, h, func() { d.release(l) }), nil
}

func (d *Dialer) loginFor(ctx context.Context, r route) (*login, error) {
	if d.AlwaysNew || newlogin.Required(ctx) {
		return d.logIn(ctx, r, false)
	}
	name := r.target().host.Name
	d.mu.Lock()
	l, again := d.shared[name]
	if l != nil && l.route.key() == r.key() && l.shell.running() {
		l.users++
		d.mu.Unlock()
		return l, nil
	}
	d.share(name, nil)
	d.mu.Unlock()
	l, err := d.logIn(ctx, r, !again)
	if err == nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.share(name, l)
	}
	return l, err
}

func (d *Dialer) share(name string, l *login) {
	if d.shared == nil {
		d.shared = map[string]*login{}
	}
	d.shared[name] = l
}

// release ends a connection's use of a login. Whoever disconnects and dials again expects a new one.
func (d *Dialer) release(l *login) {
	name := l.route.target().host.Name
	d.mu.Lock()
	if d.shared[name] == l {
		d.shared[name] = nil
	}
	l.users--
	unused := l.users == 0
	d.mu.Unlock()
	if unused {
		l.close()
	}
}

// maxLogins stays below the default MaxStartups of sshd.
const maxLogins = 8

// queue waits until the first bastion of a route can take another login.
func (d *Dialer) queue(ctx context.Context, r route) (leave func(), _ error) {
	stored, _ := d.queues.LoadOrStore(r[0].server(), make(chan struct{}, maxLogins))
	places := stored.(chan struct{})
	select {
	case places <- struct{}{}:
		return func() { <-places }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}
