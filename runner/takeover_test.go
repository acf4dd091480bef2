package runner_test

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/waittest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// victim is the variable that has this test program be a run that is killed: it
// names the directory of a lab.
const victim = "HRUN_TEST_VICTIM"

func TestMain(m *testing.M) {
	if dir := os.Getenv(victim); dir != "" {
		l := &lab{dir: dir, host: []inventory.Host{{Name: "a", Connection: inventory.Connection{Kind: inventory.Local, State: dir + "/state-a"}}}}
		_, _ = l.apply(context.Background(), runner.Options{Dialers: via(deaf{})}, playOf(pinned(l, "sleep 600")))
		os.Exit(1)
	}
	testenv.Main(m)
}

// pinned makes a stage whose change notifies a restart.
func pinned(l *lab, do sh.Script) *recipes.Stage {
	x := l.path("a", "x")
	return (&recipes.Play{}).Stage("s", l.host, recipes.RoleFunc(func(h *recipes.Host) error {
		h.DoThen(cell{Path: x, Want: "1", Do: sh.Lines("echo $$ >"+sh.Word(l.path("a", "pid")), do, "echo 1 >"+sh.Word(x))},
			h.Handler("restart", action{Name: "restarted", Log: l.path("a", "log")}))
		return nil
	}))
}

// deaf is a dialer to hosts that do not notice when a connection ends.
type deaf struct{}

type deafConn struct{ transport.Conn }

func (deaf) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	c, err := local.Dialer{}.Dial(ctx, h)
	return deafConn{c}, err
}

func (deafConn) Close() error { return nil }

func (c deafConn) Shell(ctx context.Context) (*transport.Shell, error) {
	s, err := c.Conn.Shell(ctx)
	if err == nil {
		s.Close = func() error { return nil }
	}
	return s, err
}

var _ io.Closer = deafConn{}

// The next run from the same machine kills the scripts of a killed run, cleans up after it, and does
// all pending work.
func TestLockOfARunThatWasKilledIsTakenOver(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	dead := exec.Command(os.Args[0])
	dead.Env = append(os.Environ(), victim+"="+l.dir)
	if err := dead.Start(); err != nil {
		t.Fatal(err)
	}
	waittest.Until(t, "the first run is at work", func() bool {
		pid := l.read("a", "pid")
		return pid != "" && !strings.HasPrefix(pid, "(")
	})
	if _, _, err := l.run(false, pinned(l, "")); !errors.As(err, new(*runner.LockedError)) {
		t.Errorf("the run is at work: %v", err)
	}
	if err := dead.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = dead.Wait()
	if _, _, err := l.run(false, pinned(l, "")); err != nil {
		t.Fatal(err)
	}
	if x, log := l.read("a", "x"), l.read("a", "log"); x != "1\n" || log != "restarted\n" {
		t.Errorf("x %q, log %q", x, log)
	}
}

// A lock is also taken over if its run has ended in a program that is still running.
func TestLockOfARunThatIsOverIsTakenOver(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	ctx, cancel := context.WithCancel(t.Context())
	opts := runner.Options{Dialers: via(deaf{}), TaskTimeout: time.Hour}
	st := l.stage("s", func(h *recipes.Host) {
		h.Do(calling{cell{Path: l.path("a", "x"), Want: "absent"}, func() {}})
	})
	if _, err := l.apply(ctx, opts, playOf(st)); err != nil { // the shell stays
		t.Fatal(err)
	}
	cancel()
	if _, _, err := l.run(false, pinned(l, "")); err != nil {
		t.Fatal(err)
	}
}

// One machine may have two names: the tasks and the pending handlers of both run.
func TestOneMachineUnderTwoNames(t *testing.T) {
	t.Parallel()
	l := newLab(t, "web", "db")
	l.host[1].Connection.State = l.host[0].Connection.State
	stage := func(names map[string]string) *recipes.Stage {
		return l.stage("s", func(h *recipes.Host) {
			for _, file := range []string{"x", "y"} {
				h.DoThen(cell{Path: l.path(h.Name, file), Want: "1"}, h.Handler("restart "+names[h.Name], action{Name: h.Name, Log: l.path(h.Name, "log")}))
			}
		})
	}
	if _, _, err := l.run(false, stage(map[string]string{"web": "nginx", "db": "postgresql"})); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"web", "db"} {
		if got := l.read(name, "x") + l.read(name, "y") + l.read(name, "log"); got != "1\n1\n"+name+"\n" {
			t.Errorf("%s: %q", name, got)
		}
	}
	_, _, err := l.run(false, stage(map[string]string{"web": "it", "db": "it"}))
	if err == nil || !strings.Contains(err.Error(), `it is the same machine as db, whose handler "restart it" does something else`) {
		t.Errorf("handlers that differ and have one name: %v", err)
	}
}
