package systemssh

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/newlogin"
	"github.com/hrun-dev/hrun/runner/internal/connect/prefixed"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// login is an authenticated connection.
type login struct {
	dialer   *Dialer
	route    route
	borrowed bool // its master connection is the user's
	users    int  // guarded by the dialer's mutex

	answers *answers
	askpass *askpass
	shell   *idleShell
}

func (d *Dialer) logIn(ctx context.Context, r route, mayBorrow bool) (*login, error) {
	leave, err := d.queue(ctx, r)
	if err != nil {
		return nil, err
	}
	defer leave()
	l := &login{dialer: d, route: r, users: 1}
	l.answers = &answers{dialer: d, route: r, tell: func(k transport.NewHostKey) { transport.TellNewHostKey(ctx, k) }}
	l.askpass, err = startAskpass(l.answers.to)
	if err != nil {
		return nil, err
	}
	limited, cancel := l.limit(ctx)
	defer cancel()
	l.borrowed = mayBorrow && r.target().hasMaster(limited)
	shell, err := l.start(limited)
	if err != nil {
		l.askpass.close()
		return nil, err
	}
	l.shell = newIdleShell(shell)
	err = l.shell.ping(limited)
	if err != nil {
		l.close()
		return nil, l.explain(err)
	}
	return l, nil
}

// start starts the process that logs in.
func (l *login) start(ctx context.Context) (*transport.Shell, error) {
	own := []string{"LogLevel=INFO"}
	if !l.borrowed {
		own = append(own, "ControlMaster=yes", "ControlPersist=no")
	} else if !l.route.target().settings.persists() {
		own = append(own, "ControlMaster=no")
	}
	bypassesMaster := !l.borrowed && l.route.target().hasMaster(ctx)
	if bypassesMaster || newlogin.Required(ctx) { // another login may hold the ports
		own = append(own, "ExitOnForwardFailure=no")
	}
	return l.connect(inventory.Host{}, prefixed.Options{}, own...).Shell(ctx)
}

// shells returns a connection whose shells use the login.
func (l *login) shells(h inventory.Host) prefixed.Conn {
	o := prefixed.Options{Ended: l.ended}
	if err := l.dialer.unconfirmed.refusal(l.route.target()); err != nil {
		o.Withheld = unreachable(h.Name, err)
	}
	if l.shell.keyChanged.Load() { // ssh_config tolerates that
		o.Withheld = unreachable(h.Name, hostKeyError{errors.New("a host key has changed, so the host got no password"), h.Name})
	}
	return l.connect(h, o, "ControlMaster=no", "ClearAllForwardings=yes", "PermitLocalCommand=no", "LogLevel=ERROR")
}

func (l *login) connect(h inventory.Host, o prefixed.Options, own ...string) prefixed.Conn {
	target := l.route.target()
	if !l.borrowed {
		own = append(own, "ControlPath="+literal(quoted(filepath.Join(l.askpass.dir, "master"))))
	}
	o.Env = l.askpass.environment()
	o.Arguments = func(command []string, t *oneoff.Terminal) []string {
		if t != nil {
			return []string{"-tt", target.destination, prefixed.Line(command)}
		}
		// ssh exits with 255 for any signal. A shell in between tells which it was.
		return []string{"-T", target.destination, prefixed.Line(slices.Concat([]string{"sh", "-c", `"$@"; exit $?`, "sh"}, command))}
	}
	prefix := local.Prefix(func(inventory.Host) []string { return target.command(options(own...)...) })
	c, _ := prefix.Dial(prefixed.With(context.Background(), o), h) // only an empty prefix or an ended context fails
	return c.(prefixed.Conn)
}

// ended tells a shell that has exited with 255 from an ssh that has lost its connection.
func (l *login) ended(err error) error {
	if exit, ok := errors.AsType[*transport.ExitError](err); !ok || exit.Status != 255 {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), l.dialer.Timeout)
	defer cancel()
	if l.shell.ping(ctx) != nil {
		return errLost
	}
	return err
}

// limit returns a context with the timeout of a login. Its clock stands still while ssh waits for the user.
func (l *login) limit(parent context.Context) (context.Context, func()) {
	timeout := l.dialer.Timeout
	for _, h := range l.route {
		if !l.dialer.FixedTimeout {
			timeout += time.Duration(h.settings.number("connectionattempts")*(h.settings.number("connecttimeout")+1)-1) * time.Second
		}
	}
	timeout = max(timeout, l.dialer.Timeout)
	ctx, cancel := context.WithCancelCause(parent)
	go func() {
		const step = 100 * time.Millisecond
		for left := timeout; left > 0; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(step):
			}
			if l.askpass.open.Load() == 0 {
				left -= step
			}
		}
		cancel(timeoutError(timeout))
	}()
	return ctx, func() { cancel(nil) }
}

func (l *login) close() {
	l.shell.close()
	l.askpass.close()
}
