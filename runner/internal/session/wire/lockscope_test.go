package wire_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// The shells of one run share the lock, so that a machine may have two names.
func TestLockIsSharedByTheShellsOfOneRun(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir := t.TempDir()
		one := open(t, wire.Options{State: dir, Owner: "me", Run: "one"})
		two := open(t, wire.Options{State: dir, Owner: "me", Run: "one"})
		if err := errors.Join(take(one), take(two)); err != nil {
			t.Fatal(err)
		}
		if one.Lock() == "" || one.Lock() != two.Lock() {
			t.Errorf("%q and %q are one lock", one.Lock(), two.Lock())
		}
		for _, left := range []*wire.Session{one, two} { // either of them keeps others out
			err := take(open(t, wire.Options{State: dir, Owner: "another", Run: "two"}))
			var locked *wire.LockedError
			if !errors.As(err, &locked) || !strings.HasPrefix(locked.Holder, "me") || locked.Runs[0] != "one" || locked.Lock != one.Lock() {
				t.Fatalf("%v: %+v", err, locked)
			}
			if err := left.Close(); err != nil {
				t.Fatal(err)
			}
		}
		if err := take(open(t, wire.Options{State: dir, Owner: "another", Run: "two", LockWait: time.Minute})); err != nil {
			t.Fatal(err)
		}
	})
}

// Runs with two scopes work on one machine at the same time; runs with one
// scope, or without any, do not.
func TestLockOfAScope(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir := t.TempDir()
		start := func(run, scope string, wait time.Duration) (*wire.Session, error) {
			s := open(t, wire.Options{State: dir, Owner: "owner of " + run, Run: run, Scope: scope, LockWait: wait})
			return s, take(s)
		}
		refused := func(run, scope, by string) {
			t.Helper()
			var locked *wire.LockedError
			if _, err := start(run, scope, 0); !errors.As(err, &locked) || locked.Holder != by {
				t.Fatalf("%v, want it held by %s", err, by)
			}
		}
		red, err := start("1", "red", 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := start("2", "blue", 0); err != nil {
			t.Fatal(err)
		}
		refused("3", "red", "owner of 1")
		refused("3", "blue", "owner of 2")
		refused("3", "", "owner of 1; owner of 2")
		// A script can leave a program behind, which must not keep the lock.
		left := probe(t, red, "(trap '' HUP; exec sleep 600) >/dev/null 2>&1 & echo $!")[0].Stdout
		pid, err := strconv.Atoi(strings.TrimSpace(left))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGKILL) })
		if err := red.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := start("3", "red", time.Minute); err != nil {
			t.Fatal(err)
		}
	})
}

// A version of hrun that knows no groups takes the lock for itself alone.
func TestLockOfAnEarlierVersion(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		for _, scope := range []string{"", "red"} {
			dir := t.TempDir()
			old, err := os.Create(filepath.Join(dir, "lock"))
			if err != nil {
				t.Fatal(err)
			}
			defer old.Close()
			if _, err := old.WriteString("ann on ci1, process 7\n"); err != nil {
				t.Fatal(err)
			}
			exclusively := func() error { return syscall.Flock(int(old.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }
			if err := exclusively(); err != nil {
				t.Fatal(err)
			}
			var locked *wire.LockedError
			err = take(open(t, wire.Options{State: dir, Owner: "me", Scope: scope}))
			if !errors.As(err, &locked) || locked.Holder != "ann on ci1, process 7" {
				t.Errorf("%q: %v", scope, err)
			}
			if err := syscall.Flock(int(old.Fd()), syscall.LOCK_UN); err != nil {
				t.Fatal(err)
			}
			if err := take(open(t, wire.Options{State: dir, Owner: "me", Scope: scope})); err != nil {
				t.Error(err)
			}
			if err := exclusively(); err == nil {
				t.Errorf("%q does not keep it out", scope)
			}
		}
	})
}

// A machine may have hundreds of names, each with a line in the file.
func TestLockIsJoinedWithoutReadingAllOfIt(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		o := wire.Options{State: t.TempDir(), Owner: "me", Run: "one"}
		if err := take(open(t, o)); err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(o.State, "lock")
		text, _ := os.ReadFile(file)
		text = append(text, strings.Repeat("me\tone\tone\t0\t0\n", 1<<16)...)
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
		var read, shell int
		said := probe(t, open(t, o), "echo $$; cat /proc/$$/io")[0].Stdout
		if _, err := fmt.Sscanf(said, "%d\nrchar: %d", &shell, &read); err != nil || read > len(text)/2 {
			t.Errorf("the shell has read %d bytes, and the file has %d: %v", read, len(text), err)
		}
		text, _ = os.ReadFile(file)
		if wire.RunOf(string(text), shell) != "one" {
			t.Error("the shell has not added its line")
		}
	})
}

// The control node can have a name with a scope and one without.
func TestLockIsSharedByARunWhateverItsScopes(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		for _, scopes := range [][]string{{"red", "", "red"}, {"", "red", ""}} {
			dir := t.TempDir()
			for _, scope := range scopes {
				if err := take(open(t, wire.Options{State: dir, Owner: "me", Scope: scope})); err != nil {
					t.Fatalf("%q: %v", scopes, err)
				}
			}
			var locked *wire.LockedError
			err := take(open(t, wire.Options{State: dir, Owner: "another", Scope: "blue"}))
			if !errors.As(err, &locked) {
				t.Errorf("%q: the run has the whole machine, but another gets %v", scopes, err)
			}
		}
	})
}

func TestLockIsNotWidenedWhileAnotherRunSharesIt(t *testing.T) {
	dir := t.TempDir()
	start := func(run, scope string) error {
		return take(open(t, wire.Options{State: dir, Owner: run, Scope: scope}))
	}
	if err := errors.Join(start("me", "red"), start("another", "blue")); err != nil {
		t.Fatal(err)
	}
	var locked *wire.LockedError
	if err := start("me", ""); !errors.As(err, &locked) || locked.Holder != "another" {
		t.Error(err)
	}
	if err := start("another", "blue"); err != nil {
		t.Errorf("the attempt has locked the other run out: %v", err)
	}
}
