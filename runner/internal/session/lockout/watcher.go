package lockout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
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
	rebooting bool      // see [process.fire]
	limited   bool      // see [findLimit]
	mortal    bool      // see [findMortal]
	loaded    bool      // see [loadSSHD]
	ports     []int     // see [process.survey]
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
		limited: slices.Contains(lines, "limited"), mortal: slices.Contains(lines, "mortal"), loaded: slices.Contains(lines, "loaded"),
	}
	for _, line := range lines {
		if port, err := strconv.Atoi(strings.TrimPrefix(line, "port ")); err == nil {
			a.ports = append(a.ports, port)
		}
	}
	if a.state != armed && a.state != kept && !a.state.fired() {
		return nil, errGone
	}
	return a, nil
}

// scripts work on a watcher, and print an [answer].
type scripts interface {
	arm(inventory.Connection) sh.Script
	renew(lease time.Duration) sh.Script
	diagnose() sh.Script // looks for the reason why a connection is turned away
	disarm(complete bool) sh.Script
	fire() sh.Script
	follow() sh.Script

	fireWait() time.Duration // how long the last two may take
}

// watcher is the control node's side of one watcher.
type watcher struct {
	cfg *Config
	id  string
	identity
	scripts scripts

	// logins returns the connections that may lead to its account, the most recent first.
	logins func() []inventory.Host
	former []inventory.Host // are tried after those

	likely      []hostrecord.Login // set if the log of the undone run names no login
	portsBefore []int              // of sshd, in that case

	settled    bool      // it has not been armed since the host was last settled
	needsLogin bool      // it does not outlive the open login
	loadsSSHD  bool      // see [watcher.prepareLoad]
	saved      []Account // on the host

	last    atomic.Pointer[answer]         // nil until it is first armed
	way     atomic.Pointer[inventory.Host] // of its latest login
	limited atomic.Bool                    // an answer has said so

	mu    sync.Mutex     // held during a script
	login *session.Login // nil if the last one has broken

	stop     context.CancelFunc // ends the renewals
	renewing sync.WaitGroup
}

func (w *watcher) dir() string { return w.stateDir + "/lockout/" + w.id }

func (w *watcher) state() state { return w.last.Load().state }

func (w *watcher) isRoot() bool { return w.user == "0" }

// guardsAccounts reports whether it restores accounts. Neither an undo nor a prune changes one.
func (w *watcher) guardsAccounts() bool { return w.isRoot() && w.cfg.Scope == WholeRun }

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
		pause := w.cfg.Within / 6
		for w.cfg.Timing.Sleep(ctx, pause) == nil && w.state() == armed {
			_ = w.ask(context.Background(), w.scripts.renew(w.cfg.Within)) // the next change notices that the lease is old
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
	return w.askWithin(ctx, w.answerWait(), script)
}

func (w *watcher) answerWait() time.Duration { return min(w.cfg.Within/3, w.cfg.Sessions.LoginWait()) }

func (w *watcher) askWithin(ctx context.Context, limit time.Duration, script sh.Script) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.login == nil {
		return errNoLogin
	}
	err := w.run(ctx, w.login, limit, script)
	if err != nil && err != errGone && !fault.Is[*fault.ScriptError](err) {
		w.login.Close()
		w.login = nil
	}
	return err
}

// askNew runs a script over a new login, which then replaces the open one. The error is that of the login
// that the run has used last. It may share the connection of one of the others.
func (w *watcher) askNew(ctx context.Context, script sh.Script, others ...*session.Login) (first error) {
	for _, host := range w.ways(others) {
		login, err := logIn(ctx, w.cfg.Sessions, host, others)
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

// ways returns the logins to try: only those that can share a connection, if there are such.
func (w *watcher) ways(others []*session.Login) []inventory.Host {
	all := slices.Concat(w.logins(), w.former)
	sharing := slices.DeleteFunc(slices.Clone(all), func(in inventory.Host) bool {
		return !slices.ContainsFunc(others, func(other *session.Login) bool { return session.SameLogin(other.Host.Connection, in.Connection) })
	})
	if len(sharing) > 0 {
		return sharing
	}
	return all
}

// adopt runs a script over a login, and keeps that open if it works.
func (w *watcher) adopt(ctx context.Context, login *session.Login, script sh.Script) error {
	if err := w.run(ctx, login, w.cfg.Sessions.LoginWait(), script); err != nil {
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
	if login != nil {
		w.way.Store(&login.Host)
	}
}

// openLogin returns nil if the last one has broken.
func (w *watcher) openLogin() *session.Login {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.login
}

func (w *watcher) run(ctx context.Context, login *session.Login, limit time.Duration, script sh.Script) error {
	asked := time.Now()
	printed, err := login.Run(ctx, limit, script)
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

// note stores an answer, unless a later one has overtaken it. Only [Host.start] returns a watcher to being armed.
func (w *watcher) note(a *answer) {
	if a.limited {
		w.limited.Store(true)
	}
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
