package lockout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Scope is what a host takes back.
type Scope int

// The scopes. Only the first is asked for, so the others must not get in the way: they do without a process
// if the host cannot keep one, and they give way to the next run if hrun is killed.
const (
	WholeRun Scope = iota
	Undo           // a run of "hrun undo"
	Prune          // the removals at the end of a run
)

func (s Scope) String() string { return [...]string{"run", "undo", "prune"}[s] }

// Config is what the hosts of a run have in common. All fields but Timing are required.
type Config struct {
	Scope    Scope
	Within   time.Duration // how long a lease lasts
	Run      string        // the run's ID in the host record
	Undo     sh.Script     // defines undo_runs, as restore.OnHost does
	Writable sh.Script     // fails unless the run can be recorded
	Sessions *session.Manager
	Timing   session.Timing
	Warn     func(host, text string) // says that a host is not fully protected
}

// Hosts are the protected hosts of a run. It is safe for concurrent use.
type Hosts struct {
	cfg    Config
	mu     sync.Mutex
	byName map[string]*Host
}

// New returns hosts of which none is armed yet. They must be closed.
func New(cfg Config) *Hosts { return &Hosts{cfg: cfg, byName: map[string]*Host{}} }

// Scope returns what the hosts take back.
func (all *Hosts) Scope() Scope { return all.cfg.Scope }

// Host returns a host, and adds it if it is new.
func (all *Hosts) Host(name string) *Host {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byName[name] == nil {
		// Two names may stand for one machine, and each has a watcher of its own.
		all.byName[name] = &Host{cfg: &all.cfg, name: name, id: fmt.Sprintf("%s-%d", all.cfg.Run, len(all.byName)+1)}
	}
	return all.byName[name]
}

// Close disconnects. A host that is still armed then undoes the run.
func (all *Hosts) Close() {
	all.mu.Lock()
	defer all.mu.Unlock()
	var closing sync.WaitGroup
	for _, h := range all.byName {
		closing.Go(h.close)
	}
	closing.Wait()
}

// Host has the watchers of one host, one for each account that the run has changed something in.
type Host struct {
	cfg  *Config
	name string
	id   string

	mu       sync.Mutex // held while the host is being armed or settled
	watchers []*watcher
	accounts []account
	unloaded []string // see [Host.noteUnloaded]
	failure  error    // once the host has undone the run

	loginsMu sync.Mutex
	logins   []inventory.Host // the most recent first
}

// Armed reports whether the host has yet to be settled.
func (h *Host) Armed() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.unsettled()) > 0
}

func (h *Host) unsettled() []*watcher {
	return slices.DeleteFunc(slices.Clone(h.watchers), func(w *watcher) bool { return w.settled })
}

// armed returns the watchers that have neither fired nor been disarmed.
func (h *Host) armed() []*watcher {
	return slices.DeleteFunc(slices.Clone(h.watchers), func(w *watcher) bool { return w.state() != armed })
}

// reason returns what a script has said about its failure, or else err. The result is no longer an error
// of a host or a script, which the caller would treat as its own.
func reason(err error) error {
	if failed, ok := errors.AsType[*fault.ScriptError](err); ok && fault.Reason(failed.Stderr) != "" {
		return errors.New(fault.Reason(failed.Stderr))
	}
	return errors.New(err.Error())
}

// BeforeReboot extends the leases by the time that a reboot may take. It reports whether a watcher will
// start again by itself. If none will, the reboot would make a lockout permanent, so it is an
// error unless a new login works now.
func (h *Host) BeforeReboot(ctx context.Context, within time.Duration) (protected bool, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	protected = slices.ContainsFunc(h.watchers, func(w *watcher) bool { return w.last.Load().survives })
	if !protected {
		if err := h.tryLogins(ctx, h.armed()); err != nil {
			return false, fmt.Errorf("a new login fails, and a reboot would end the automatic undo: %w", reason(err))
		}
	}
	for _, w := range h.unsettled() {
		if err := w.ask(ctx, w.scripts.renew(within+h.cfg.Within)); err != nil {
			return false, fmt.Errorf("cannot tell the automatic undo about the reboot: %w", reason(err))
		}
	}
	return protected, nil
}

func (h *Host) close() {
	for _, w := range h.watchers {
		w.dropAccounts()
		w.close()
	}
	h.watchers = nil
	h.accounts = nil
}
