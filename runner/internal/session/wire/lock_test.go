package wire_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

func TestLockIsExclusiveAndEndsWithItsOwner(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir := t.TempDir()
		first := open(t, wire.Options{State: dir, Owner: "the first"})
		// A program that outlives its script must not keep the lock.
		left := probe(t, first, "(trap '' HUP; exec sleep 600) >/dev/null 2>&1 & echo $!")[0].Stdout
		pid, err := strconv.Atoi(strings.TrimSpace(left))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGKILL) })
		err = take(open(t, wire.Options{State: dir, Owner: "the second"}))
		var locked *wire.LockedError
		if !errors.As(err, &locked) || locked.Holder != "the first" {
			t.Fatal(err)
		}
		if rs := probe(t, open(t, wire.Options{State: dir}), "echo a check takes none"); rs[0].Status != 0 {
			t.Fatal(rs)
		}
		if err := first.Close(); err != nil {
			t.Fatal(err)
		}
		if err := take(open(t, wire.Options{State: dir, Owner: "the third", LockWait: time.Minute})); err != nil {
			t.Fatal(err)
		}
	})
}

func take(s *wire.Session) error { return s.Do(&wire.Batch{}, func(wire.Result) {}) }

func TestLockIsWaitedFor(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir := t.TempDir()
		first := open(t, wire.Options{State: dir, Owner: "the first"})
		if err := take(first); err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(time.Second, func() { _ = first.Close() })
		if err := take(open(t, wire.Options{State: dir, Owner: "the second", LockWait: time.Minute})); err != nil {
			t.Fatal(err)
		}
	})
}

// Who can read the lock can hold it for ever.
func TestLockIsPrivate(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "var", "state")
		s := open(t, wire.Options{State: dir, Owner: "me"})
		if got := probe(t, s, "umask")[0].Stdout; got != "0022\n" && got != "022\n" {
			t.Errorf("scripts run with umask %q", got)
		}
		expectMode(t, dir, 0o700)
		expectMode(t, filepath.Join(dir, "lock"), 0o600)

		old := t.TempDir() // as an earlier version made it
		lock := filepath.Join(old, "lock")
		if err := errors.Join(os.Chmod(old, 0o755), os.WriteFile(lock, nil, 0o644), os.Chmod(lock, 0o644)); err != nil {
			t.Fatal(err)
		}
		if err := take(open(t, wire.Options{State: old, Owner: "me"})); err != nil {
			t.Fatal(err)
		}
		expectMode(t, lock, 0o600)
		expectMode(t, old, 0o755) // it may be anybody's
	})
}

func expectMode(t *testing.T, path string, want os.FileMode) {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if got := info.Mode().Perm(); got != want {
		t.Errorf("%s has mode %o, want %o", path, got, want)
	}
}

// "Could not look" is never "held".
func TestLockThatCannotBeTaken(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			flock string
			words string
		}{
			"status 69":                   {"echo no locks on this file system >&2; exit 69", "no locks on this file system"},
			"status 1, as busybox has it": {"echo flock: Bad file descriptor >&2; exit 1", "Bad file descriptor"},
		} {
			t.Run(name, func(t *testing.T) {
				alone(t, map[string]string{"flock": c.flock})
				err := take(open(t, wire.Options{Owner: "me"}))
				var no *wire.NoLockError
				if !errors.As(err, &no) || no.Missing != "" || !strings.Contains(err.Error(), c.words) {
					t.Errorf("%T: %v", err, err)
				}
			})
		}
		for _, missing := range []string{"sha256sum", "tee"} {
			t.Run("no "+missing, func(t *testing.T) {
				alone(t, map[string]string{"flock": ""}, missing)
				err := take(open(t, wire.Options{Owner: "me"}))
				var no *wire.NoLockError
				if !errors.As(err, &no) || no.Missing != missing {
					t.Errorf("%T: %v", err, err)
				}
			})
		}
		t.Run("no directory", func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "file")
			if err := os.WriteFile(file, nil, 0o600); err != nil {
				t.Fatal(err)
			}
			err := take(open(t, wire.Options{State: file, Owner: "me", Spare: true}))
			var no *wire.NoLockError
			if !errors.As(err, &no) || no.Missing != "" || !strings.Contains(err.Error(), file) {
				t.Errorf("%T: %v", err, err)
			}
		})
		t.Run("a directory in its place", func(t *testing.T) {
			dir := t.TempDir()
			if err := os.Mkdir(filepath.Join(dir, "lock"), 0o700); err != nil {
				t.Fatal(err)
			}
			err := take(open(t, wire.Options{State: dir, Owner: "me", Spare: true}))
			var no *wire.NoLockError
			if !errors.As(err, &no) || no.Missing != "" || !strings.Contains(err.Error(), "lock") {
				t.Errorf("%T: %v", err, err)
			}
		})
	})
}

func TestLockWithoutFlock(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		alone(t, nil)
		dir := t.TempDir()
		first, alias := open(t, wire.Options{State: dir, Owner: "the first"}), open(t, wire.Options{State: dir, Owner: "the first"})
		if err := errors.Join(take(first), take(alias), first.Close()); err != nil {
			t.Fatal(err)
		}
		var locked *wire.LockedError
		if err := take(open(t, wire.Options{State: dir, Owner: "the second"})); !errors.As(err, &locked) || !strings.HasPrefix(locked.Holder, "the first") {
			t.Fatal(err)
		}
		if err := errors.Join(alias.Close(), take(open(t, wire.Options{State: dir, Owner: "the third", LockWait: time.Minute}))); err != nil {
			t.Fatal(err)
		}
	})
}

func TestLockOutlastsTheInstallationOfFlock(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir, path := t.TempDir(), os.Getenv("PATH")
		alone(t, nil)
		first := open(t, wire.Options{State: dir, Owner: "the first"})
		if err := take(first); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", path)
		var locked *wire.LockedError
		if err := take(open(t, wire.Options{State: dir, Owner: "the second"})); !errors.As(err, &locked) || locked.Holder != "the first" {
			t.Fatal(err)
		}
		if err := take(open(t, wire.Options{State: dir, Owner: "the first"})); err != nil {
			t.Fatal(err)
		}
	})
}

func TestLockWithoutFlockNeedsProc(t *testing.T) {
	alone(t, nil)
	shell, err := exec.LookPath("sh")
	bin := t.TempDir()
	blind := "#!/bin/sh\nsed -u 's|/proc/[^ ]*/fd/|/none/|g' | " + shell + "\n"
	if err := errors.Join(err, os.WriteFile(filepath.Join(bin, "sh"), []byte(blind), 0o755)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	if err := take(open(t, wire.Options{State: t.TempDir(), Owner: "me"})); err == nil || !strings.Contains(err.Error(), "must run Linux") {
		t.Error(err)
	}
}

func TestLockOfNestedRunsIgnoresTheirScopes(t *testing.T) {
	dir := t.TempDir()
	start := func(run, scope string, within ...string) error {
		return take(open(t, wire.Options{State: dir, Owner: run, Scope: scope, Within: within}))
	}
	if err := errors.Join(start("outer", ""), start("first", "red", "outer")); err != nil {
		t.Fatal(err)
	}
	var locked *wire.LockedError
	if err := start("second", "", "outer"); !errors.As(err, &locked) || locked.Holder != "first" {
		t.Error(err)
	}
}

func TestLockThatNoOtherRunHoldsIsTriedAgainSoon(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		pauses := filepath.Join(t.TempDir(), "pauses")
		alone(t, map[string]string{"flock": "exit 1", "sleep": `printf '%s ' "$1" >>` + pauses})
		for holder, want := range map[string]string{
			"me":      "0.01 0.01 0.01 0.01 0.01 0.2 0.2 0.2 ",
			"another": "0.2 0.2 0.2 ",
		} {
			dir := t.TempDir()
			line := fmt.Sprintf("%[1]s\t%[1]s\t%[1]s\n", holder)
			if err := errors.Join(os.WriteFile(filepath.Join(dir, "lock"), []byte(line), 0o600), os.RemoveAll(pauses)); err != nil {
				t.Fatal(err)
			}
			var locked *wire.LockedError
			if err := take(open(t, wire.Options{State: dir, Owner: "me"})); !errors.As(err, &locked) {
				t.Fatal(err)
			}
			if got, err := os.ReadFile(pauses); string(got) != want {
				t.Errorf("held by %s: got the pauses %q, %v, want %q", holder, got, err, want)
			}
		}
	})
}

// A flock without -w and a sleep without fractions are all that is needed.
func TestLockIsWaitedForWithPoorCommands(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		count := filepath.Join(t.TempDir(), "count")
		alone(t, map[string]string{
			"flock": `case $* in "-n 9") ;; "-s -n 9") exit ;; *) exit 64 ;; esac; echo asked >>` + count + `; [ $(wc -l <` + count + `) -gt 2 ]`,
			"sleep": `case $1 in *.*) echo "sleep: invalid number" >&2; exit 1 ;; esac; exec /bin/sleep "$1"`,
		})
		began := time.Now()
		if err := take(open(t, wire.Options{Owner: "me", LockWait: time.Minute})); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took < 2*time.Second {
			t.Errorf("two pauses took %s", took)
		}
	})
}

// alone gives sessions these commands, and of the others only those that the
// preamble needs and that are not missing.
func alone(t *testing.T, commands map[string]string, missing ...string) {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"cat", "chmod", "id", "mkdir", "rm", "sha256sum", "sleep", "tee", "wc"} {
		path, err := exec.LookPath(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, ours := commands[name]; !ours && !slices.Contains(missing, name) {
			if err := os.Symlink(path, filepath.Join(dir, name)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for name, body := range commands {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+body+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	shell, err := exec.LookPath("sh")
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	only := fmt.Sprintf("#!/bin/sh\nsed -u 's|PATH=[^ ]*$|PATH=%s|' | %s\n", dir, shell)
	if err := os.WriteFile(filepath.Join(bin, "sh"), []byte(only), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
}
