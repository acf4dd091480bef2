package lockout

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// machine is this one, with a state directory of its own. It refuses logins on a port while the file
// closed-PORT is there. Its undo removes closed-22, and logs its arguments.
type machine struct {
	*testing.T
	state string
	dials atomic.Int64

	dialErrors map[int64]error // by the number of the dial

	scope    Scope
	warnings []string
}

func newMachine(t *testing.T) *machine {
	t.Parallel()
	m := &machine{T: t, state: t.TempDir()}
	t.Cleanup(func() {
		states, _ := filepath.Glob(m.state + "/lockout/*/armed")
		for _, file := range states {
			_ = os.Remove(file)
		}
		m.await("the watchers to exit", func() bool {
			holders, _ := filepath.Glob(m.state + "/lock.*")
			return len(holders) == 0
		})
	})
	return m
}

func (m *machine) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	number := m.dials.Add(1)
	if err := m.dialErrors[number]; err != nil {
		return nil, err
	}
	if m.has("closed-" + strconv.Itoa(h.Connection.Port)) {
		return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: transport.ErrLoginRefused}
	}
	return local.Dialer{}.Dial(ctx, h)
}

func (m *machine) at(port int) inventory.Host {
	return inventory.Host{Name: "web", Connection: inventory.Connection{Kind: inventory.Local, Port: port, State: m.state}}
}

func (m *machine) manager() *session.Manager {
	sessions := session.NewManager(session.Config{Dialer: m, Events: &event.Emitter{}, DialTimeout: time.Minute})
	m.Cleanup(sessions.Close)
	return sessions
}

// run returns a host whose lease is too long to expire by itself, and is renewed often.
func (m *machine) run(id string) *Host {
	all := New(Config{
		Within: time.Hour, Run: id, Sessions: m.manager(), Timing: session.Timing{MaxPause: 100 * time.Millisecond}, Writable: ":",
		Scope: m.scope, Warn: func(_, text string) { m.warnings = append(m.warnings, text) },
		Undo: `undo_runs() (cd "$hrun_state" && while [ -e slow ]; do sleep 0.1; done; rm -f closed-22; echo "$*" >>undone; [ ! -e stuck ] || { cat stuck; exit 1; })`,
	})
	m.Cleanup(all.Close)
	return all.Host("web")
}

func (m *machine) armed(id string) *Host {
	m.Helper()
	h := m.run(id)
	if err := h.Arm(m.Context(), Change{Login: m.at(22)}); err != nil {
		m.Fatal(err)
	}
	return h
}

func (m *machine) settle(h *Host) Verdict { return h.Settle(m.Context(), true, func(string) {}) }

func (m *machine) has(name string) bool {
	_, err := os.Stat(filepath.Join(m.state, name))
	return err == nil
}

func (m *machine) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(m.state, name))
	return strings.TrimSpace(string(text))
}

func (m *machine) write(name, text string) {
	m.Helper()
	path := filepath.Join(m.state, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		m.Fatal(err)
	}
}

func (m *machine) await(what string, holds func() bool) {
	m.Helper()
	for began := time.Now(); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			m.Fatal("gave up waiting for " + what)
		}
	}
}

// silence ends the renewals, as a broken network does.
func silence(h *Host) {
	h.watchers[0].stop()
	h.watchers[0].renewing.Wait()
}

func (m *machine) expire(id string) { m.write("lockout/"+id+"-1/until", "0\n") }

// lock opens a shell that takes the lock.
func (m *machine) lock(sessions *session.Manager, scripts ...session.Script) error {
	s := sessions.Session(m.at(23))
	defer s.Close()
	s.SetLock(session.Lock{Take: true})
	if err := s.Connect(m.Context(), 1); err != nil {
		return err
	}
	return s.Do(m.Context(), session.Batch{Scripts: scripts}, func(session.Result) {})
}

func (m *machine) wantOutcome(v Verdict, want Outcome) *Error {
	m.Helper()
	e, ok := errors.AsType[*Error](v.Err)
	if !ok || e.Outcome != want {
		m.Fatalf("the error is %v, want outcome %d", v.Err, want)
	}
	return e
}

func TestNewLoginDisarms(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	before := m.dials.Load()
	if v := m.settle(h); v.Err != nil || v.Pending || !m.has("lockout/r-1/kept") || m.has("undone") {
		t.Fatalf("%+v", v)
	}
	if got := m.dials.Load() - before; got != 1 {
		t.Errorf("%d new logins, want 1", got)
	}
	if err := m.lock(m.manager()); err != nil {
		t.Errorf("the next run: %v", err)
	}

	// A later change arms the host again, over the same login.
	before = m.dials.Load()
	if err := h.Arm(t.Context(), Change{Login: m.at(22)}); err != nil {
		t.Fatal(err)
	}
	if got := m.dials.Load() - before; got != 0 {
		t.Errorf("%d new logins to arm it again", got)
	}
	m.write("closed-22", "")
	m.wantOutcome(m.settle(h), Undone)
}

func TestRefusedLoginUndoes(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	m.write("closed-22", "")
	e := m.wantOutcome(m.settle(h), Undone)
	if e.Cause == nil || e.After != nil || m.read("undone") != "r" {
		t.Errorf("%+v; undone: %q", e, m.read("undone"))
	}
	if err := h.Arm(t.Context(), Change{Login: m.at(22)}); err != errFired {
		t.Errorf("a change after the undo: %v", err)
	}
}

func TestUndoThatDoesNotHelpSaysSo(t *testing.T) {
	m := newMachine(t)
	h := m.run("r")
	if err := h.Arm(t.Context(), Change{Login: m.at(24)}); err != nil {
		t.Fatal(err)
	}
	m.write("closed-24", "")
	m.write("stuck", "left something\nrestored this\n")
	v := m.settle(h)
	if e := m.wantOutcome(v, Partial); e.After == nil || v.Output != "restored this\nleft something" {
		t.Errorf("%+v, %q", e, v.Output)
	}
}

func TestLeaseIsRenewedWhileTheRunIsBusy(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	m.write("closed-22", "") // for a while
	first := m.read("lockout/r-1/until")
	m.await("a renewal", func() bool { return m.read("lockout/r-1/until") != first })
	if err := os.Remove(m.state + "/closed-22"); err != nil {
		t.Fatal(err)
	}
	if v := m.settle(h); v.Err != nil {
		t.Error(v.Err)
	}
}

func TestAbandonedHostKeepsOtherRunsOutAndUndoes(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	if err := m.lock(h.cfg.Sessions); err != nil {
		t.Errorf("the run itself: %v", err)
	}
	h.close()
	h.cfg.Sessions.Close()
	wantLocked := func() {
		t.Helper()
		err := m.lock(m.manager())
		if !fault.Is[*fault.LockedError](err) || !strings.Contains(err.Error(), "the automatic undo of run r") {
			t.Errorf("another run: %v", err)
		}
	}
	wantLocked()
	m.write("slow", "")
	m.expire("r")
	m.await("the undo to start", func() bool { return m.has("lockout/r-1/undoing") })
	wantLocked()
	if err := os.Remove(m.state + "/slow"); err != nil {
		t.Fatal(err)
	}
	m.await("the undo to end", func() bool { return m.has("lockout/r-1/undone") })
	if err := m.lock(m.manager()); err != nil || m.read("undone") != "r" {
		t.Errorf("afterwards: %v; undone: %q", err, m.read("undone"))
	}
}

func TestUndoStopsTheRunsScriptAndItsChanges(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	silence(h)
	ended := make(chan error)
	go func() {
		ended <- m.lock(h.cfg.Sessions, session.Script{Body: sh.Script(`echo >"$hrun_state/busy"; sleep 600`)})
	}()
	m.await("the script", func() bool { return m.has("busy") })
	m.expire("r")
	if err := <-ended; err == nil {
		t.Error("the script has finished")
	}
	h.watchers[0].last.Store(&answer{state: armed, asked: time.Now().Add(-time.Hour)})
	if err := h.Arm(t.Context(), Change{Login: m.at(22)}); err != errFired {
		t.Errorf("the next change: %v", err)
	}
	if e := m.wantOutcome(m.settle(h), Undone); e.Cause != nil {
		t.Error(e)
	}
}

func TestDisarmingAndFiringExcludeEachOther(t *testing.T) {
	m := newMachine(t)
	for i := range 6 {
		id := "r" + strconv.Itoa(i)
		h := m.armed(id)
		var firing sync.WaitGroup
		firing.Go(func() {
			time.Sleep(time.Duration(i*i) * 3 * time.Millisecond)
			dir := m.state + "/lockout/" + id + "-1/"
			_ = os.Rename(dir+"armed", dir+"undoing") // as the watcher does
		})
		v := m.settle(h)
		firing.Wait()
		keeps, hasUndone := m.has("lockout/"+id+"-1/kept"), strings.Contains(m.read("undone"), id)
		if keeps != (v.Err == nil) || keeps == hasUndone {
			t.Errorf("%s: kept: %v, undone: %v, error: %v", id, keeps, hasUndone, v.Err)
		}
	}
}

func TestSignalDoesNotFireAndTheWatcherIsReplaced(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	first := m.read("lockout/r-1/process")
	pid, err := strconv.Atoi(first[:strings.Index(first, ":")])
	if err != nil {
		t.Fatal(err)
	}
	if err := syscall.Kill(pid, syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	m.await("another watcher", func() bool { return m.read("lockout/r-1/process") != first })
	if v := m.settle(h); v.Err != nil || m.has("undone") {
		t.Error(v.Err)
	}
}

func TestLoginThatTheRunHasSwitchedToDisarms(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	m.write("closed-22", "")
	h.Use(m.at(2222))
	if v := m.settle(h); v.Err != nil {
		t.Error(v.Err)
	}
}

func TestEarlierLoginDoesNotDisarm(t *testing.T) {
	m := newMachine(t)
	h := m.run("r")
	if err := errors.Join(h.Arm(t.Context(), Change{Login: m.at(2222)}), h.Arm(t.Context(), Change{Login: m.at(22)})); err != nil {
		t.Fatal(err)
	}
	m.write("closed-22", "")
	m.wantOutcome(m.settle(h), Undone)
}

func TestAccountsUndoTogether(t *testing.T) {
	m := newMachine(t)
	other := &machine{T: t, state: filepath.Join(m.state, "other")}
	h := m.armed("r")
	if err := h.Arm(t.Context(), Change{Login: other.at(22)}); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(other.state+"/lockout/r-1/armed", other.state+"/lockout/r-1/undoing"); err != nil {
		t.Fatal(err)
	}
	m.wantOutcome(m.settle(h), Undone)
	if m.read("undone") != "r" || other.read("undone") != "r" {
		t.Errorf("undone: %q and %q", m.read("undone"), other.read("undone"))
	}
}

func TestRebootNeedsALoginIfNoWatcherSurvivesIt(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	before, _ := strconv.Atoi(m.read("lockout/r-1/until"))
	protected, err := h.BeforeReboot(t.Context(), time.Hour)
	after, _ := strconv.Atoi(m.read("lockout/r-1/until"))
	if protected || err != nil || after-before < 3000 {
		t.Errorf("%v, %v; the lease went from %d to %d", protected, err, before, after)
	}
	m.write("closed-22", "")
	if _, err := h.BeforeReboot(t.Context(), time.Hour); err == nil {
		t.Error("it may reboot although hrun is locked out")
	}
}

func TestRunWithPendingHandlersIsUndoneWithTheNext(t *testing.T) {
	m := newMachine(t)
	h := m.armed("first")
	m.write("owed/to-restart", "")
	if v := h.Settle(t.Context(), false, func(string) {}); v.Err != nil || !v.Pending {
		t.Fatalf("%+v", v)
	}
	h = m.armed("second")
	m.write("closed-22", "")
	m.wantOutcome(m.settle(h), Undone)
	h = m.armed("third")
	m.write("closed-22", "")
	m.wantOutcome(m.settle(h), Undone)
	if got := m.read("undone"); got != "second first\nthird" {
		t.Errorf("undone: %q", got)
	}
}

func TestHandlerThatIsPendingAgainDoesNotBringBackAnOldRun(t *testing.T) {
	m := newMachine(t)
	h := m.armed("old")
	m.write("owed/to-restart", "")
	if v := h.Settle(t.Context(), false, func(string) {}); v.Err != nil || !v.Pending {
		t.Fatalf("%+v", v)
	}
	later := time.Now().Add(time.Hour) // when a run without a watcher has notified it
	if err := os.Chtimes(m.state+"/owed/to-restart", later, later); err != nil {
		t.Fatal(err)
	}
	h = m.armed("new")
	m.write("closed-22", "")
	m.wantOutcome(m.settle(h), Undone)
	if got := m.read("undone"); got != "new" {
		t.Errorf("undone: %q", got)
	}
}

func TestInterruptedRunIsKeptIfTheLoginWorks(t *testing.T) {
	m := newMachine(t)
	h := m.armed("r")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if v := h.Settle(ctx, false, func(string) {}); v.Err != nil || v.Pending {
		t.Errorf("%+v", v)
	}
}

func TestStateDirectoryOfOthersIsRefused(t *testing.T) {
	m := newMachine(t)
	if err := os.Chmod(m.state, 0o777); err != nil {
		t.Fatal(err)
	}
	h := m.run("r")
	err := h.Arm(t.Context(), Change{Login: m.at(22)})
	if err == nil || !strings.Contains(err.Error(), "other users can write to") || h.Armed() {
		t.Error(err)
	}
}
