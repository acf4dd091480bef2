package lockout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Config is what the hosts of a run have in common. All fields but Timing are required.
type Config struct {
	Within   time.Duration // how long a lease lasts
	Run      string        // the run's ID in the host record
	Undo     sh.Script     // undoes the runs whose IDs are its arguments
	Writable sh.Script     // fails unless the run can be recorded
	Sessions *session.Manager
	Timing   session.Timing
}

// Hosts are the protected hosts of a run. It is safe for concurrent use.
type Hosts struct {
	cfg    Config
	mu     sync.Mutex
	byName map[string]*Host
}

// New returns hosts of which none is armed yet. They must be closed.
func New(cfg Config) *Hosts { return &Hosts{cfg: cfg, byName: map[string]*Host{}} }

// Host returns a host, and adds it if it is new.
func (all *Hosts) Host(name string) *Host {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byName[name] == nil {
		// Two names may stand for one machine, and each has a watcher of its own.
		all.byName[name] = &Host{cfg: &all.cfg, id: fmt.Sprintf("%s-%d", all.cfg.Run, len(all.byName)+1)}
	}
	return all.byName[name]
}

// Close disconnects. A host that is still armed then undoes the run.
func (all *Hosts) Close() {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, h := range all.byName {
		h.close()
	}
}

// Host has the watchers of one host, one for each account that the run has changed something in.
type Host struct {
	cfg *Config
	id  string

	mu       sync.Mutex // held while the host is being armed or settled
	watchers []*watcher
	accounts []inventory.Connection // that lead to a watcher
	failure  error                  // once the host has undone the run

	loginsMu sync.Mutex
	logins   []inventory.Host // the most recent first
}

// Use notes how the run connects to the host from now on. If it changes the port or the user on purpose,
// the new login can then stand in for the old one.
func (h *Host) Use(in inventory.Host) {
	h.addLogin(in, func(other inventory.Connection) bool { return reflect.DeepEqual(other, in.Connection) })
}

func (h *Host) addLogin(in inventory.Host, replaces func(inventory.Connection) bool) {
	h.loginsMu.Lock()
	defer h.loginsMu.Unlock()
	others := slices.DeleteFunc(slices.Clone(h.logins), func(other inventory.Host) bool { return replaces(other.Connection) })
	h.logins = append([]inventory.Host{in}, others...)
}

func (h *Host) knownLogins() []inventory.Host {
	h.loginsMu.Lock()
	defer h.loginsMu.Unlock()
	return h.logins
}

// loginsLike returns the known logins that may lead to the same user as c.
func (h *Host) loginsLike(c inventory.Connection) []inventory.Host {
	return slices.DeleteFunc(slices.Clone(h.knownLogins()), func(in inventory.Host) bool {
		other := in.Connection
		known := session.SameLogin(c, other) || userOf(c) != "" && userOf(other) != ""
		return known && userOf(c) != userOf(other)
	})
}

// userOf returns the user that scripts run as, or "" if the inventory does not say.
func userOf(c inventory.Connection) string {
	if c.Become.Enabled {
		return cmp.Or(c.Become.User, "root")
	}
	return cmp.Or(c.Container.User, c.User)
}

// Armed reports whether the host has yet to be settled.
func (h *Host) Armed() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.watchers) > 0
}

var errFired = errors.New("the host has begun to undo the run")

// Arm is called before each change in an account. Unless it returns nil, the change must not be made.
func (h *Host) Arm(ctx context.Context, in inventory.Host) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.failure != nil {
		return errFired
	}
	// An earlier login must not stand in for the one that this change may break.
	h.addLogin(in, func(other inventory.Connection) bool { return userOf(other) == userOf(in.Connection) })
	if !slices.ContainsFunc(h.accounts, func(c inventory.Connection) bool { return reflect.DeepEqual(c, in.Connection) }) {
		if err := h.addAccount(ctx, in); err != nil {
			return fmt.Errorf("cannot arm the automatic undo: %w", reason(err))
		}
	}
	for _, w := range h.watchers {
		if err := h.ensureArmed(ctx, w); err != nil {
			return err
		}
	}
	return nil
}

// reason returns what a script has said about its failure, or else err. The result is no longer an error
// of a host or a script, which the caller would treat as its own.
func reason(err error) error {
	if failed, ok := errors.AsType[*fault.ScriptError](err); ok && fault.Reason(failed.Stderr) != "" {
		return errors.New(fault.Reason(failed.Stderr))
	}
	return errors.New(err.Error())
}

func (h *Host) addAccount(ctx context.Context, in inventory.Host) error {
	login, err := h.cfg.Sessions.LogIn(ctx, in)
	if err != nil {
		return err
	}
	printed, err := login.Run(ctx, sh.Subshell(h.cfg.Writable)+" >&2 || exit\n"+identify)
	if err != nil {
		login.Close()
		return err
	}
	user, stateDir, _ := strings.Cut(strings.TrimSuffix(printed, "\n"), "\n")
	if i := slices.IndexFunc(h.watchers, func(w *watcher) bool { return w.user == user && w.stateDir == stateDir }); i >= 0 {
		err = h.watchers[i].adopt(ctx, login, h.watchers[i].renewal()) // fails on another machine
		if err == nil {
			h.accounts = append(h.accounts, in.Connection)
		}
		return err
	}

	w := &watcher{cfg: h.cfg, id: h.id, user: user, stateDir: stateDir}
	w.logins = func() []inventory.Host { return h.loginsLike(in.Connection) }
	w.last.Store(&answer{state: armed})
	err = w.adopt(context.WithoutCancel(ctx), login, w.arm(user == "0" && overNetwork(in.Connection)))
	if fault.Is[*fault.ScriptError](err) { // after any other error, it may be armed
		return err
	}
	w.startRenewing()
	h.watchers = append(h.watchers, w)
	h.accounts = append(h.accounts, in.Connection)
	return err
}

// overNetwork reports whether the host's firewall and sshd can keep hrun out.
func overNetwork(c inventory.Connection) bool {
	return c.Kind != inventory.Local && c.Kind != inventory.Docker && c.Kind != inventory.Podman
}

// ensureArmed returns nil if the watcher is not about to fire. Otherwise the run might go on with a host
// that has undone its earlier changes.
func (h *Host) ensureArmed(ctx context.Context, w *watcher) error {
	began := time.Now()
	for failures := 1; w.state() == armed && !w.fresh(); failures++ {
		err := w.ask(ctx, w.renewal())
		if err == nil {
			break
		}
		if time.Since(began) > h.cfg.Within {
			return fmt.Errorf("cannot tell whether the host has undone the run: %w", reason(err))
		}
		if err := h.cfg.Timing.Sleep(ctx, backoff(failures, h.cfg.Within)); err != nil {
			return err
		}
	}
	if w.state() != armed {
		return errFired
	}
	return nil
}

// BeforeReboot extends the leases by the time that a reboot may take. It reports whether a watcher will
// start again by itself. If none will, the reboot would make a lockout permanent, so it is an
// error unless a new login works now.
func (h *Host) BeforeReboot(ctx context.Context, within time.Duration) (protected bool, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	protected = slices.ContainsFunc(h.watchers, func(w *watcher) bool { return w.last.Load().survives })
	if !protected {
		if err := h.tryLogins(ctx); err != nil {
			return false, fmt.Errorf("a new login fails, and a reboot would end the automatic undo: %w", reason(err))
		}
	}
	for _, w := range h.watchers {
		if err := w.ask(ctx, w.script(extend(within+h.cfg.Within))); err != nil {
			return false, fmt.Errorf("cannot tell the automatic undo about the reboot: %w", reason(err))
		}
	}
	return protected, nil
}

// tryLogins renews the lease of each armed watcher over a new login.
//
// A run may replace the login user, whose watcher no new login can then reach. It is enough that the new
// user can become root.
func (h *Host) tryLogins(ctx context.Context) error {
	latest := h.knownLogins()[0].Connection
	usesLatest := func(w *watcher) bool {
		return slices.ContainsFunc(w.logins(), func(in inventory.Host) bool { return session.SameLogin(in.Connection, latest) })
	}
	hasRoot := slices.ContainsFunc(h.watchers, func(w *watcher) bool { return w.user == "0" && usesLatest(w) })
	for _, w := range h.watchers {
		if w.state() != armed {
			continue
		}
		ask := w.askNew
		if hasRoot && !usesLatest(w) {
			ask = w.ask
		}
		if err := ask(ctx, w.renewal()); err != nil {
			return err
		}
	}
	return nil
}

func (h *Host) close() {
	for _, w := range h.watchers {
		w.close()
	}
	h.watchers = nil
	h.accounts = nil
}
