package session

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Session is the connection to one host and the shell on it. Both are replaced if
// they break. Calls from several goroutines are served one at a time.
type Session struct {
	manager *Manager
	cfg     *Config

	mu sync.Mutex
	account
	lock lockState
	kept []*Session // the login's other accounts; see [Session.Redirect]

	pinned bool // see [Session.Pin]

	locksMu sync.Mutex // a writer holds both this and mu
	locks   map[Account]lockHistory
}

// account is what a session has as one user.
type account struct {
	host     inventory.Host
	conn     transport.Conn // nil if not connected
	shell    *shell         // nil if none is open
	past     history
	uploads  uploader
	oneShots []*oneShotSession

	isOneShot bool
	shares    transport.Conn // of a one-shot session: the connection whose login it uses, if the transport can
}

// history is what remains of closed shells.
type history struct {
	trips     int
	responded bool   // one of them did
	group     int    // the process group of the last one
	boot      string // the host's boot ID at that time
	stalled   error  // of the last one; see [Stalled]
}

// Status is the state of a session.
type Status struct {
	Open      bool   // it has a shell
	Lock      Lock   // that the shell was opened with
	Locked    bool   // the shell holds the lock, or has yielded it
	LockID    string // the same for all names of one machine; empty if unknown
	BootID    string // empty until the shell has responded
	Responded bool   // an earlier shell did, so a host that is now unreachable is lost
	Trips     int    // batches sent by all shells

	Answered time.Time // when the shell finished its last batch; zero if it is known to be gone
	Latest   bool      // no batch of the run has ended since
}

// Status returns the state of the session.
func (s *Session) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := Status{LockID: s.lock.id, Responded: s.past.responded, Trips: s.past.trips}
	if open := s.shell; open != nil {
		st.Open, st.Lock, st.BootID = true, open.lock, open.wire.Boot()
		st.Locked = open.lock.Take && open.wire.Trips > 0 && open.broken == nil
		st.Trips += open.wire.Trips
		if open.broken == nil && !open.wire.Exited() {
			st.Answered, st.Latest = open.answered, s.manager.latest.Load() == open
		}
	}
	for _, other := range s.kept {
		st.Trips += other.Status().Trips
	}
	return st
}

// RedialPause is the time between two attempts to reach a host that was lost or is
// rebooting. A shorter one could trip the rate limit of its sshd.
const RedialPause = 2 * time.Second

var errNoConnection = errors.New("the connection broke, and reconnecting failed")

// Connect opens a shell unless there is one, and sends nothing yet. A host that was
// lost is dialed up to attempts times. The error is a [*fault.HostError].
func (s *Session) Connect(ctx context.Context, attempts int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.shell != nil {
		return nil
	}
	if err := s.connect(ctx, attempts); err != nil {
		return err
	}
	s.uploads.discard(s.conn)
	return nil
}

var errPinned = errors.New("its shell has ended, so it rolls back the run's work by itself")

// Pin forbids replacing the open shell, or allows it again. It is for work that the host
// undoes when that shell ends: the run must not go on as if the work were still there.
func (s *Session) Pin(pinned bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pinned = pinned
}

func (s *Session) connect(ctx context.Context, attempts int) error {
	if s.pinned {
		return &fault.HostError{Host: s.host.Name, Lost: true, Err: errPinned}
	}
	if s.past.stalled != nil {
		return &fault.HostError{Host: s.host.Name, Lost: true, Err: s.past.stalled}
	}
	s.cfg.Events.Progress("", s.host.Name, "connecting", "")
	defer s.cfg.Events.Progress("", s.host.Name, "", "")
	raw, err := s.open(ctx)
	for n := 1; err != nil && s.past.responded && n < attempts && !Refused(err) && s.cfg.Timing.Sleep(ctx, RedialPause) == nil; n++ {
		raw, err = s.open(ctx)
	}
	switch {
	case err != nil && s.past.responded:
		return &fault.HostError{Host: s.host.Name, Lost: true, Err: fmt.Errorf("%v: %w", errNoConnection, err)}
	case err != nil:
		return &fault.HostError{Host: s.host.Name, Err: err}
	}
	s.shell = newShell(s.cfg, s.conn, wire.New(raw, s.shellOptions()), s.lock.want)
	s.shell.oneShot = s.isOneShot
	return nil
}

// open starts a shell on the existing connection if that works, or on a new one.
func (s *Session) open(ctx context.Context) (*transport.Shell, error) {
	if s.conn != nil {
		ctx, cancel := fault.Within(ctx, s.cfg.DialTimeout)
		defer cancel()
		raw, err := s.conn.Shell(ctx)
		if err == nil || Refused(err) {
			return raw, err
		}
		s.disconnect()
	}
	return s.dialPastLimit(ctx)
}

func (s *Session) dial(ctx context.Context) (*transport.Shell, error) {
	ctx, cancel := s.dialTime(ctx)
	defer cancel()
	conn, err := s.logIn(ctx)
	if err != nil {
		return nil, err
	}
	raw, err := conn.Shell(ctx)
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	s.conn = conn
	return raw, nil
}

func (s *Session) dialTime(ctx context.Context) (context.Context, context.CancelFunc) {
	return fault.Within(ctx, s.cfg.DialTimeout+transport.RouteOf(ctx, s.cfg.Dialer, s.host).Timeout)
}

// logIn returns a new connection.
func (s *Session) logIn(ctx context.Context) (transport.Conn, error) {
	host, err := s.host.WithPasswords()
	if err != nil {
		return nil, err
	}
	host.Connection.Scope = s.lock.want.Scope
	s.cfg.Events.Mask.AddHost(host)
	if conn := becoming(s.shares, host.Connection.Become); conn != nil {
		return conn, nil
	}
	ctx = transport.WithNewHostKeys(ctx, func(k transport.NewHostKey) {
		key := &report.HostKey{Name: k.Name, Type: k.Type, Fingerprint: k.Fingerprint, File: k.File}
		s.cfg.Events.Emit(report.Event{Kind: report.NewHostKey, Host: k.Host, HostKey: key})
	})
	return s.cfg.Dialer.Dial(ctx, host)
}

// Recover closes the shell if it is broken, so that Connect opens a new one.
func (s *Session) Recover() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.shell != nil && s.shell.broken != nil {
		s.closeShell()
	}
}

// Release closes the shells, which releases the locks. The connection stays open.
func (s *Session) Release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closeKept()
	s.closeShell()
}

// Close removes unused uploads and disconnects. A later Connect treats the host as
// one that was never reached.
func (s *Session) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.close()
}

func (s *Session) close() {
	s.closeKept()
	s.closeShell()
	if s.conn != nil {
		s.uploads.discard(s.conn)
	}
	s.disconnect()
	s.past = history{trips: s.past.trips}
}

func (s *Session) closeShell() {
	if s.shell == nil {
		return
	}
	s.manager.holdings.shells.Delete(s.shell)
	w := s.shell.wire
	_ = w.Close()
	s.past.trips += w.Trips
	if w.Greeted() {
		s.past.responded, s.past.group, s.past.boot = true, w.Group(), w.Boot()
	}
	s.shell = nil
}

func (s *Session) disconnect() {
	s.closeShell()
	s.closeOneShots()
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}
}
