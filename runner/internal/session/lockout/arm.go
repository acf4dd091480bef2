package lockout

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Change is what is about to be changed.
type Change struct {
	Login    inventory.Host
	Accounts []Account
	Former   []hostrecord.Login // of the run that it undoes; each counts as a new login
	Likely   []hostrecord.Login // likewise, if that run has recorded none; an empty field stands for the present value
	Paths    []string           // that an undo or a prune changes
}

var errFired = errors.New("the host has begun to undo the run")

// Arm is called before each change in an account. Unless it returns nil, the change must not be made.
func (h *Host) Arm(ctx context.Context, c Change) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.failure != nil {
		return errFired
	}
	h.noteUnloaded(c.Paths)
	// An earlier login must not stand in for the one that this change may break.
	h.addLogin(c.Login, func(other inventory.Connection) bool { return userOf(other) == userOf(c.Login.Connection) })
	if err := h.armAccount(ctx, c); err != nil {
		return fmt.Errorf("cannot arm the automatic undo: %w", reason(err))
	}
	for _, w := range h.unsettled() {
		if err := h.ensureArmed(ctx, w); err != nil {
			return err
		}
	}
	return nil
}

// account is a connection in which the run has changed something.
type account struct {
	connection inventory.Connection
	watcher    *watcher // nil if no new login has worked even before that
}

func (h *Host) armAccount(ctx context.Context, c Change) error {
	i := slices.IndexFunc(h.accounts, func(a account) bool { return reflect.DeepEqual(a.connection, c.Login.Connection) })
	if i < 0 {
		w, err := h.watcherFor(ctx, c)
		if err != nil {
			return err
		}
		i = len(h.accounts)
		h.accounts = append(h.accounts, account{c.Login.Connection, w})
	}
	w := h.accounts[i].watcher
	if w == nil {
		return nil
	}
	if w.settled {
		if err := h.start(ctx, w, c.Login.Connection); err != nil {
			return err
		}
	}
	if err := w.prepareLoad(ctx, c); err != nil {
		return err
	}
	unsaved := w.unsaved(c.Accounts)
	if len(unsaved) == 0 || !w.guardsAccounts() {
		return nil
	}
	err := w.ask(ctx, w.script(saveAccounts(unsaved)))
	if err == nil {
		w.saved = append(w.saved, unsaved...)
	}
	return err
}

// watcherFor logs in, and returns the watcher of that account. A new one is not armed yet. An undo or a prune
// goes on without one if the login is denied already, as with a sudo that only works with a cached password.
func (h *Host) watcherFor(ctx context.Context, c Change) (*watcher, error) {
	login, id, err := h.firstLogin(ctx, c.Login)
	if err != nil && h.cfg.Scope != WholeRun && ctx.Err() == nil {
		if !denied(err) {
			return nil, fmt.Errorf("a second login failed: %w; try again, or add --no-login-test", reason(err))
		}
		h.cfg.Warn(h.name, fmt.Sprintf("a new login to %s fails already, so none is tested after the %s: %v", h.name, h.cfg.Scope, reason(err)))
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(h.watchers, func(w *watcher) bool { return w.user == id.user && w.stateDir == id.stateDir }); i >= 0 {
		w := h.watchers[i]
		return w, w.adopt(ctx, login, w.rejoin(c.Login.Connection))
	}
	w := &watcher{cfg: h.cfg, id: h.id, identity: id, settled: true, stop: func() {}}
	if overNetwork(c.Login.Connection) {
		w.likely = c.Likely
	}
	now := h.cfg.Sessions.LoginOf(ctx, c.Login)
	w.former = formerLogins(c.Login, now, slices.Concat(c.Former, w.likelyAt(now, now.Port)))
	w.logins = func() []inventory.Host { return h.loginsLike(c.Login.Connection) }
	w.scripts = process{w}
	if h.cfg.Scope != WholeRun && !overNetwork(c.Login.Connection) {
		w.scripts = attended{w}
		w.needsLogin = true
	}
	w.replace(login)
	err = h.start(ctx, w, c.Login.Connection)
	if w.settled {
		w.close()
		return nil, err
	}
	h.watchers = append(h.watchers, w)
	h.countLogin()
	return w, err
}

// identity is what a host says about an account before its first change.
type identity struct {
	user     string // its numeric ID
	logged   string // how many lines the run's log has
	stateDir string
}

// denied reports whether the host has rejected the credentials, so that waiting will not help.
func denied(err error) bool { return errors.Is(err, transport.ErrLoginRefused) || session.Refused(err) }

// firstLogin tries again after a pause if the host turns the connection away, since it may limit their rate.
// An undo or a prune does so after any failure, so that a passing one does not cost it its test.
func (h *Host) firstLogin(ctx context.Context, in inventory.Host) (*session.Login, identity, error) {
	login, id, err := h.identify(ctx, in, openLogins(h.watchers))
	pause := session.RedialPause
	switch {
	case err == nil:
		return login, id, nil
	case !refused(err) && overNetwork(in.Connection):
		pause = session.LimitPause
	case h.cfg.Scope == WholeRun:
		return nil, id, err
	}
	if err := h.cfg.Timing.Sleep(ctx, pause); err != nil {
		return nil, id, err
	}
	return h.identify(ctx, in, nil)
}

func (h *Host) identify(ctx context.Context, in inventory.Host, others []*session.Login) (*session.Login, identity, error) {
	login, err := logIn(ctx, h.cfg.Sessions, in, others)
	if err != nil {
		return nil, identity{}, err
	}
	printed, err := login.Run(ctx, h.cfg.Sessions.LoginWait(), "id -u\ncat "+hostrecord.Place+"/[0-9][0-9][0-9][0-9][0-9][0-9]-"+sh.Word(h.cfg.Run)+`/log 2>/dev/null | wc -l
printf %s "$hrun_state"`)
	if err != nil {
		login.Close()
		return nil, identity{}, err
	}
	user, rest, _ := strings.Cut(printed, "\n")
	logged, stateDir, _ := strings.Cut(rest, "\n")
	return login, identity{user: user, logged: strings.TrimSpace(logged), stateDir: stateDir}, nil
}

// start arms a watcher that is new or was disarmed. After an error it stays settled, unless it may be armed.
func (h *Host) start(ctx context.Context, w *watcher, c inventory.Connection) error {
	ctx = context.WithoutCancel(ctx)
	isNew := w.last.Load() == nil
	if !isNew { // its login may have broken since
		if err := w.ask(ctx, w.scripts.renew(h.cfg.Within)); err != nil {
			return err
		}
	}
	w.renewing.Wait()
	before := w.last.Swap(&answer{state: armed})
	err := w.askWithin(ctx, armWait, w.scripts.arm(c))
	var weakness string
	if fault.Is[*fault.ScriptError](err) && h.cfg.Scope != WholeRun {
		weakness = reason(err).Error()
		w.scripts = attended{w}
		err = w.askOpen(ctx, w.scripts.arm(c))
	}
	if fault.Is[*fault.ScriptError](err) {
		w.last.Store(before)
		return err
	}
	if isNew && w.last.Load().mortal {
		weakness = "logind ends the processes of a login with it (KillUserProcesses)"
	}
	if weakness != "" {
		w.needsLogin = true
		h.cfg.Warn(h.name, fmt.Sprintf("%s can only take the %s back while hrun stays connected: %s", h.name, h.cfg.Scope, weakness))
	}
	w.portsBefore = w.last.Load().ports
	w.settled = false
	w.startRenewing()
	return err
}

// armWait is how long a host may take to save its state and start a watcher.
const armWait = 2 * time.Minute

// ensureArmed returns nil if the watcher is not about to fire. Otherwise the run might go on with a host
// that has undone its earlier changes.
func (h *Host) ensureArmed(ctx context.Context, w *watcher) error {
	began := time.Now()
	for failures := 1; w.state() == armed && !w.fresh(); failures++ {
		err := w.ask(ctx, w.scripts.renew(h.cfg.Within))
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
