package lockout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// state is that of a watcher; see the package comment.
type state string

const (
	armed   state = "armed"
	kept    state = "kept"
	undoing state = "undoing"
	undone  state = "undone"
	partial state = "partial" // the undo has ended, but has left something
)

func (s state) fired() bool { return s == undoing || s.finished() }

func (s state) finished() bool { return s == undone || s == partial }

// answer is what a script has printed about a watcher.
type answer struct {
	state     state
	survives  bool      // the watcher starts again after a reboot
	pending   bool      // see [notePending]
	rebooting bool      // see [watcher.fire]
	output    string    // of the undo, once that has finished
	asked     time.Time // when the script was sent
}

var errGone = errors.New("the files of the automatic undo are gone from the state directory")

func parseAnswer(printed string, asked time.Time) (*answer, error) {
	head, output, _ := strings.Cut(printed, "\n\n")
	lines := strings.Split(head, "\n")
	a := &answer{
		state: state(lines[0]), output: output, asked: asked,
		survives: slices.Contains(lines, "survives"), pending: slices.Contains(lines, "pending"), rebooting: slices.Contains(lines, "rebooting"),
	}
	if a.state != armed && a.state != kept && !a.state.fired() {
		return nil, errGone
	}
	return a, nil
}

// watcher is the control node's side of one watcher.
type watcher struct {
	cfg      *Config
	id       string
	user     string // its numeric ID
	stateDir string

	// logins returns the connections that may lead to its account, the most recent first.
	logins func() []inventory.Host

	last atomic.Pointer[answer] // never nil

	mu    sync.Mutex     // held during a script
	login *session.Login // nil if the last one has broken

	stop     context.CancelFunc // ends the renewals
	renewing sync.WaitGroup
}

func (w *watcher) dir() string { return w.stateDir + "/lockout/" + w.id }

func (w *watcher) state() state { return w.last.Load().state }

func (w *watcher) renewal() sh.Script { return w.script(extend(w.cfg.Within)) }

// fresh reports whether at least half of the lease is left. The monotonic clock stops while the control
// node sleeps, so the wall clock has to agree.
func (w *watcher) fresh() bool {
	asked := w.last.Load().asked
	return max(time.Since(asked), time.Since(asked.Round(0))) < w.cfg.Within/2
}

// startRenewing renews the lease until [watcher.stop] is called, even if the run is canceled.
func (w *watcher) startRenewing() {
	ctx, stop := context.WithCancel(context.Background())
	w.stop = stop
	w.renewing.Go(func() {
		for w.cfg.Timing.Sleep(ctx, w.cfg.Within/6) == nil && w.state() == armed {
			_ = w.ask(context.Background(), w.renewal()) // the next change notices that the lease is old
		}
	})
}

// ask runs a script over the open login, or else over a new one.
func (w *watcher) ask(ctx context.Context, script sh.Script) error {
	if err := w.askOpen(ctx, script); err == nil {
		return nil
	}
	return w.askNew(ctx, script)
}

var errNoLogin = errors.New("the connection has broken")

// askOpen runs a script over the open login. It gives that up while there is still time for a new one.
func (w *watcher) askOpen(ctx context.Context, script sh.Script) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.login == nil {
		return errNoLogin
	}
	ctx, cancel := fault.Within(ctx, w.cfg.Within/3)
	defer cancel()
	err := w.run(ctx, w.login, script)
	if err != nil && err != errGone && !fault.Is[*fault.ScriptError](err) {
		w.login.Close()
		w.login = nil
	}
	return err
}

// askNew runs a script over a new login, which then replaces the open one. The error is that of the login
// that the run has used last.
func (w *watcher) askNew(ctx context.Context, script sh.Script) (first error) {
	for _, host := range w.logins() {
		login, err := w.cfg.Sessions.LogIn(ctx, host)
		if err == nil {
			err = w.adopt(ctx, login, script)
		}
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	return cmp.Or(first, errNoLogin)
}

// adopt runs a script over a login, and keeps that open if it works.
func (w *watcher) adopt(ctx context.Context, login *session.Login, script sh.Script) error {
	if err := w.run(ctx, login, script); err != nil {
		login.Close()
		return err
	}
	w.replace(login)
	return nil
}

// replace closes the open login. Its successor may be nil.
func (w *watcher) replace(login *session.Login) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.login != nil {
		w.login.Close()
	}
	w.login = login
}

func (w *watcher) run(ctx context.Context, login *session.Login, script sh.Script) error {
	asked := time.Now()
	printed, err := login.Run(ctx, script)
	if err != nil {
		return err
	}
	a, err := parseAnswer(printed, asked)
	if err != nil {
		return err
	}
	w.note(a)
	return nil
}

// note stores an answer, unless a later one has overtaken it. No watcher returns to being armed.
func (w *watcher) note(a *answer) {
	for {
		last := w.last.Load()
		if a.state == armed && last.state != armed {
			return
		}
		stored := w.last.CompareAndSwap(last, a)
		if stored {
			return
		}
	}
}

func (w *watcher) close() {
	w.stop()
	w.renewing.Wait()
	w.replace(nil)
}
