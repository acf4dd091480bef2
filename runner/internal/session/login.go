package session

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/wire"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Login is a connection of its own with one shell, for hrun's own short scripts. Unlike a [Session], it
// takes no lock, reports nothing, and is never replaced. It is not safe for concurrent use.
type Login struct {
	cfg  *Config
	conn transport.Conn
	wire *wire.Session
}

// LogIn shares nothing with the run's other logins to the host, not even a password that sudo has cached.
// A refusal of the become method may only show in [Login.Run].
func (m *Manager) LogIn(ctx context.Context, host inventory.Host) (*Login, error) {
	if become := &host.Connection.Become; become.Enabled && cmp.Or(become.Method, "sudo") == "sudo" {
		become.Flags = strings.TrimSpace(become.Flags + " -k")
	}
	s := &Session{manager: m, cfg: &m.cfg, account: m.account(host)}
	raw, err := s.dial(ctx)
	if err != nil {
		return nil, err
	}
	return &Login{cfg: &m.cfg, conn: s.conn, wire: wire.New(raw, wire.Options{State: host.Connection.State})}, nil
}

// Run returns the output of a script. It waits as long as for a new shell, or until the context ends.
// After any error but a [*fault.ScriptError], the login can only be closed.
func (l *Login) Run(ctx context.Context, script sh.Script) (string, error) {
	ctx, cancel := fault.Within(ctx, max(startFactor*l.cfg.DialTimeout, minWaitLimit))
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
	_ = l.conn.Close()
}

// Detached returns the functions of [wire.Detached] for this run.
func (m *Manager) Detached() sh.Script { return wire.Detached(m.id) }

// OnDisk is a script that succeeds if $hrun_state survives a reboot, as far as hrun can tell.
const OnDisk = wire.OnDisk
