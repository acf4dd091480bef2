// Package session manages the shell on one host: it connects, takes the host's lock,
// sends batches of scripts and returns their results. It enforces timeouts, stops
// scripts when the run is canceled, uploads files and waits for reboots. It does not
// know what the results mean, or that there are stages and other hosts.
//
// The subpackages are the protocol (wire), the scripts that go along with changes (filebatch,
// recordscript), and the undo after a lockout. They may import event and the transports, but not
// converge.
package session

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/user"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Config is what all sessions of a run have in common.
type Config struct {
	Dialer      transport.Dialer
	Events      *event.Emitter
	DialTimeout time.Duration // for the whole route to a host; required
	Timing      Timing

	// ID names the run in the locks, as one word; empty means a random one. Succeeds lists
	// the runs that this one takes over from: their shells are killed if they hold a lock.
	ID       string
	Succeeds []string

	// InstallWait lasts for as long as a canceled run may wait for a package manager that is installing.
	// If it is nil, that is stopped like any other program.
	InstallWait context.Context

	// Look has shells that take no lock see which run has had it last; see [Session.ViewLock].
	Look bool

	// StopIfKilled has a host stop a long script if this process dies; see [shell.standBy].
	StopIfKilled bool
}

// Timing changes waits for tests and simulations. The zero value changes nothing.
type Timing struct {
	MaxPause    time.Duration // between two attempts of any kind
	UploadStall time.Duration // how long an upload through a shell may make no progress
	KillWait    time.Duration // how long to wait for a script that cannot be killed
	Rebuilds    time.Duration // how long to look for a build of a recipe that continues the run
}

// Sleep pauses for d, or returns the context's error.
func (t Timing) Sleep(ctx context.Context, d time.Duration) error {
	if t.MaxPause > 0 {
		d = min(d, t.MaxPause)
	}
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Manager creates the sessions of one run, and identifies that run to others that
// find its locks.
type Manager struct {
	cfg      Config
	owner    string // for people
	id       string // for other runs; it ends with the presence
	presence presence
	within   []string     // see [enclosingRuns]
	chains   atomic.Int64 // that have ended, on all hosts
	sessions atomic.Int64 // that it has created
	machines sync.Map     // lock ID to *machine
	limited  sync.Map     // host name to time; see [Manager.ExpectLimit]

	holdings holdings

	latest atomic.Pointer[shell] // whose batch was the last to end, on any host
}

// NewManager returns a manager, which must be closed after its sessions.
func NewManager(cfg Config) *Manager {
	cfg.Dialer = guardedDialer{cfg.Dialer, &password.Refusals{}}
	p := newPresence()
	return &Manager{cfg: cfg, owner: owner(), id: cmp.Or(cfg.ID, rand.Text()) + " " + p.String(), presence: p, within: enclosingRuns()}
}

// Session returns a session that is not connected yet.
func (m *Manager) Session(host inventory.Host) *Session {
	m.sessions.Add(1)
	return &Session{manager: m, cfg: &m.cfg, account: m.account(host), lock: lockState{want: Lock{Scope: host.Connection.Scope}}}
}

// OneShot is like Session, for the account of a playbook's become_user. Its shell runs one batch.
func (m *Manager) OneShot(host inventory.Host) *Session {
	s := m.Session(host)
	s.isOneShot = true
	return s
}

func (m *Manager) account(host inventory.Host) account {
	return account{host: host, uploads: newUploader(host.Connection, m.cfg.Timing.UploadStall)}
}

// Close lets other runs on the control node see that this one is over.
func (m *Manager) Close() { m.presence.close() }

// machine returns the machine that has a lock. Without one, a host counts as a machine of its own.
func (m *Manager) machine(lockID string) *machine {
	if lockID == "" {
		return newMachine()
	}
	known, _ := m.machines.LoadOrStore(lockID, newMachine())
	return known.(*machine)
}

// owner describes this run to a person who finds a host locked.
func owner() string {
	name := "an unknown user"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	where, err := os.Hostname()
	if err != nil {
		where = "an unnamed machine"
	}
	return fmt.Sprintf("%s on %s, process %d, since %s", name, where, os.Getpid(), time.Now().UTC().Format(time.RFC3339))
}
