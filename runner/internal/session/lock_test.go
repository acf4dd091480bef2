package session

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// heldBy is the answer of a lock that another run holds.
func heldBy(run string) reply { return reply{status: lockHeld, stdout: "8:1\nalice\t" + run + "\t77"} }

func TestFirstBatchTakesTheLock(t *testing.T) {
	const locked = "web: another run holds the lock: alice"
	locking := func(name string, test func(*trial)) {
		rule(t, name, func(r *trial) {
			r.SetLock(Lock{Take: true})
			test(r)
		})
	}
	locking("in the name of the run, and with its settings", func(r *trial) {
		r.SetLock(Lock{Take: true, Scope: "lab", Wait: 41 * time.Second})
		r.manager.within, r.host.Connection.State = []string{"outer-run"}, "/own/state"
		r.want(scripts("a"), "run 0", "dial, 1 lock, 1 a")
		for _, text := range []string{"_run='this-run ", fmt.Sprintf(", process %d, ", os.Getpid()), "_scope=lab ", "_t+42", "outer-run", "/own/state"} {
			r.wantSent(1, text, 1)
		}
		r.wantSent(1, "_end '", 0)
	})
	locking("a new shell ends the last one, which may still hold it", func(r *trial) {
		r.given(Batch{})
		r.Release()
		r.given(Batch{})
		r.wantSent(2, "_end "+sh.Quote(r.manager.id)+" 101\n", 1)
	})
	locking("nothing runs while another run is alive", func(r *trial) {
		other := NewManager(Config{})
		defer other.Close()
		r.fake.locks = []reply{heldBy(other.id)}
		r.want(scripts("a"), locked, "dial, 1 lock")
		r.equal("ID of the lock", r.Status().LockID, "boot1 8:1")
	})
	locking("unless the lock is optional", func(r *trial) {
		r.SetLock(Lock{Take: true, Optional: true, Scope: "lab"})
		r.fake.locks = []reply{heldBy("other")}
		r.want(scripts("a"), "run 0", "dial, 1 lock, 1 closed, 2 a")
		r.equal("lock", r.Status().Lock, Lock{Scope: "lab"})
	})
	locking("it is taken over from a dead run of this machine", func(r *trial) {
		needProc(r.t)
		other := NewManager(Config{})
		other.Close()
		r.fake.locks = []reply{heldBy(other.id)}
		r.want(scripts("a"), "run 0", "dial, 1 lock, 1 closed, 2 lock, 2 a")
		r.equal("the user is told", strings.Contains(fmt.Sprint(r.events), "from a dead run: alice"), true)
		r.wantSent(2, "_end "+sh.Quote(other.id)+"\n", 1)
		r.Release()
		r.given(Batch{})
		r.wantSent(3, other.id, 0)
	})
	locking("or from one that this run succeeds, which is tried once", func(r *trial) {
		r.cfg.Succeeds = []string{"earlier"}
		r.fake.locks = []reply{heldBy("earlier elsewhere"), heldBy("earlier elsewhere")}
		r.want(scripts("a"), locked, "dial, 1 lock, 1 closed, 2 lock")
	})
	locking("a chain that has met a held lock counts as unsent", func(r *trial) {
		r.cfg.Succeeds, r.fake.locks = []string{"earlier"}, []reply{heldBy("earlier")}
		r.fake.shellErrors = []error{nil, errDown, errDown}
		r.equal("results", r.send(chain(probe(1, "a"))), gone+": no route")
		r.equal("unsent, with its cause", []bool{Unsent(r.err), errors.Is(r.err, errDown)}, []bool{true, true})
	})
	locking("a host that cannot lock is not lost", func(r *trial) {
		r.fake.locks = []reply{{status: lockMissing, stderr: "tee"}}
		r.want(scripts("a"), "unreachable: tee is missing on the host", "dial, 1 lock")
	})
}

func TestRunIsOverOnlyIfThatIsCertain(t *testing.T) {
	needProc(t)
	p := newPresence()
	defer p.close()
	said := strings.Fields(p.String())
	equal(t, "while its pipe is open", isOver(p.String()), false)
	said[4] = "pipe:[0]"
	equal(t, "once its descriptor is another file", isOver(strings.Join(said, " ")), true)
	for i, other := range []string{"another-boot", "another-container", "0", "/elsewhere", "too many"} {
		altered := slices.Clone(said)
		altered[i] = other
		equal(t, other, isOver(strings.Join(altered, " ")), false)
	}
	equal(t, "the parent of this process", parentOf(os.Getpid()), os.Getppid())
	equal(t, "the parent of no process", parentOf(-1), 0)
}

func needProc(t *testing.T) {
	_, err := os.Stat("/proc/self/fd")
	testenv.Need(t, "/proc", err == nil)
}

// The test starts itself again below several shells, each of which has a file open as a shell of hrun does.
func TestRunKnowsTheRunsWhoseTasksHaveStartedIt(t *testing.T) {
	needProc(t)
	if os.Getenv("HRUN_TEST_NESTED") != "" {
		m := NewManager(Config{})
		defer m.Close()
		equal(t, "enclosing runs", m.within, []string{"inner", "outer"})
		return
	}
	const hold = `exec 9>>"$0"; printf 'owner\tgroup\t%s\t1\t%s\n' "$1" $$ >&9; shift; "$@"; exit`
	dir := t.TempDir()
	var args []string
	for _, holder := range [][2]string{{"lock", "outer"}, {"lock", "outer"}, {"log", "unrelated"}, {"lock", ""}, {"lock", "inner"}} {
		args = append(args, "sh", "-c", hold, filepath.Join(dir, holder[0]), holder[1])
	}
	args = append(args, os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Env = append(os.Environ(), "HRUN_TEST_NESTED=1")
	out, err := cmd.CombinedOutput()
	equal(t, string(out), err, nil)
}
