package session

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/newlogin"
	"github.com/hrun-dev/hrun/runner/internal/connect/routekey"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Login is a connection of its own with one shell, for hrun's own short scripts. Unlike a [Session], it
// takes no lock, reports nothing, and is never replaced. It is not safe for concurrent use.
type Login struct {
	Host inventory.Host

	manager *Manager
	shared  *sharedConn
	conn    transport.Conn // starts shells in its account
	wire    *wire.Session
}

// sharedConn is closed with the last login that uses it.
type sharedConn struct {
	conn   transport.Conn
	logins atomic.Int64
}

// LogIn shares nothing with the run's other logins to the host, not even a password that sudo has cached.
// A refusal of the become method may only show in [Login.Run].
func (m *Manager) LogIn(ctx context.Context, host inventory.Host) (*Login, error) {
	s := &Session{manager: m, cfg: &m.cfg, account: m.account(withoutCache(host))}
	raw, err := s.dial(newlogin.Require(ctx))
	if err != nil {
		return nil, err
	}
	return m.newLogin(host, &sharedConn{conn: s.conn}, s.conn, raw), nil
}

func withoutCache(host inventory.Host) inventory.Host {
	if become := &host.Connection.Become; become.Enabled && cmp.Or(become.Method, "sudo") == "sudo" {
		become.Flags = strings.TrimSpace(become.Flags + " -k")
	}
	return host
}

func (m *Manager) newLogin(host inventory.Host, shared *sharedConn, conn transport.Conn, raw *transport.Shell) *Login {
	shared.logins.Add(1)
	return &Login{Host: host, manager: m, shared: shared, conn: conn, wire: wire.New(raw, wire.Options{State: host.Connection.State})}
}

var errNotShared = errors.New("the connection cannot be shared")

// Share is like [Manager.LogIn] for another account of the same login user, over this login's connection. It
// may be called concurrently with the other methods.
func (l *Login) Share(ctx context.Context, host inventory.Host) (*Login, error) {
	if !SameLogin(l.Host.Connection, host.Connection) {
		return nil, errNotShared
	}
	resolved, err := withoutCache(host).WithPasswords()
	if err != nil {
		return nil, err
	}
	l.manager.cfg.Events.Mask.AddHost(resolved)
	conn := becoming(l.shared.conn, resolved.Connection.Become)
	if conn == nil {
		return nil, errNotShared
	}
	ctx, cancel := fault.Within(ctx, l.manager.cfg.DialTimeout)
	defer cancel()
	raw, err := conn.Shell(ctx)
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	return l.manager.newLogin(host, l.shared, conn, raw), nil
}

// LoginOf returns how the run logs in to a host, with what ssh_config adds.
func (m *Manager) LoginOf(ctx context.Context, host inventory.Host) hostrecord.Login {
	user, port := routekey.Login(transport.RouteOf(ctx, m.cfg.Dialer, host).Key)
	c := host.Connection
	return hostrecord.Login{User: cmp.Or(user, c.User), Port: cmp.Or(port, c.Port), KeyFiles: c.KeyFiles}
}

// LoginWait is how long a new shell may take to answer.
func (m *Manager) LoginWait() time.Duration { return max(startFactor*m.cfg.DialTimeout, minWaitLimit) }

// Run returns the output of a script. After any error but a [*fault.ScriptError], the login can only be closed.
func (l *Login) Run(ctx context.Context, limit time.Duration, script sh.Script) (string, error) {
	ctx, cancel := fault.Within(ctx, limit)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = l.conn.Close() })()
	var batch wire.Batch
	batch.Run(0, script)
	var result wire.Result
	err := l.wire.Do(&batch, func(r wire.Result) { result = r })
	switch {
	case err != nil && ctx.Err() != nil:
		return "", errNoAnswer
	case err != nil:
		return "", err
	case result.Status != 0:
		return "", &fault.ScriptError{What: Command.String(), Status: result.Status, Stderr: result.Stderr}
	}
	return result.Stdout, nil
}

var errNoAnswer = errors.New("the host does not respond")

// Close disconnects.
func (l *Login) Close() {
	_ = l.wire.Close()
	remaining := l.shared.logins.Add(-1)
	if remaining == 0 {
		_ = l.shared.conn.Close()
	}
}

// LimitPause outlasts the time for which "ufw limit" counts connections. It counts the rejected ones too, so
// only a pause helps.
const LimitPause = 31 * time.Second

// ExpectLimit says that a [Login] has just been made to a host that limits the rate of connections.
func (m *Manager) ExpectLimit(host string) { m.limited.Store(host, time.Now()) }

// dialPastLimit dials once more after a pause, if such a login may be why the host turns the session away.
func (s *Session) dialPastLimit(ctx context.Context) (*transport.Shell, error) {
	began := time.Now()
	raw, err := s.dial(ctx)
	if err == nil || Refused(err) || errors.Is(err, transport.ErrLoginRefused) {
		return raw, err
	}
	last, isLimited := s.manager.limited.LoadAndDelete(s.host.Name)
	if !isLimited || began.Sub(last.(time.Time)) > LimitPause {
		return nil, err
	}
	if err := s.cfg.Timing.Sleep(ctx, LimitPause); err != nil {
		return nil, err
	}
	return s.dial(ctx)
}

// Detached returns the functions of [wire.Detached] for this run.
func (m *Manager) Detached() sh.Script { return wire.Detached(m.id) }

// OnDisk is a script that succeeds if $hrun_state survives a reboot, as far as hrun can tell.
const OnDisk = wire.OnDisk
