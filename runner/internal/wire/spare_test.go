package wire_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/wire"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// newSpare returns a state directory, and the path of its spare one, which does not exist yet.
func newSpare(t *testing.T) (state, spare string) {
	state = t.TempDir()
	spare = "/tmp/.hrun+" + strings.ReplaceAll(state, "/", "+")
	t.Cleanup(func() { _ = os.RemoveAll(spare) })
	return state, spare
}

// runAlone runs a script in a shell of its own, which has exited when it returns the output.
func runAlone(t *testing.T, o wire.Options, script sh.Script) string {
	t.Helper()
	s := open(t, o)
	defer s.Finish(time.Minute)
	r, err := run(s, script)
	if err != nil || r.Status != 0 {
		t.Fatalf("%v: %+v", err, r)
	}
	return strings.TrimSpace(r.Stdout)
}

func TestSpareIsUsedOnlyIfPrivate(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		state, spare := newSpare(t)
		expect := func(what, want string) {
			t.Helper()
			if got := runAlone(t, wire.Options{State: state}, `echo "$hrun_state"`); got != want {
				t.Errorf("with %s, the state is in %s", what, got)
			}
		}
		target := t.TempDir()
		must(t, os.Mkdir(filepath.Join(target, ".copied"), 0o700))
		must(t, os.Symlink(target, spare))
		expect("a link", state)

		must(t, os.Remove(spare))
		must(t, os.MkdirAll(filepath.Join(spare, ".copied"), 0o700))
		expect("a private directory", spare)
		must(t, os.Chmod(spare, 0o770))
		expect("a directory of the group", state)
		must(t, os.Chmod(spare, 0o707))
		expect("a public directory", state)
	})
}

func TestWhatIsRemovedFromTheSpareStaysRemoved(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		state, spare := newSpare(t)
		o := wire.Options{State: state, Owner: "me", Spare: true}
		runAlone(t, o, `cd "$hrun_state" && mkdir owed && touch kept removed owed/to-kept owed/to-removed`)
		must(t, os.Mkdir(spare, 0o700))
		must(t, os.WriteFile(filepath.Join(spare, "upload-recent"), nil, 0o600)) // it keeps the directory in use
		runAlone(t, o, "cd "+sh.Word(spare)+" && rm removed owed/to-removed upload-recent && touch added")

		got := runAlone(t, o, `cd "$hrun_state" && echo "$hrun_state" * owed/*`)
		if want := state + " added kept lock owed owed/to-kept"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

// flock(1) has statuses of its own for errors.
func TestNothingRunsAfterAnErrorOfTheLock(t *testing.T) {
	state, spare := newSpare(t)
	must(t, os.Mkdir(spare, 0o700))
	bin := t.TempDir()
	must(t, os.WriteFile(filepath.Join(bin, "flock"), []byte("#!/bin/sh\nexit 71\n"), 0o700))
	self := "#!/bin/sh\necho 0 boot\n"
	must(t, os.WriteFile(filepath.Join(bin, "hrun-self"), []byte(self), 0o700))
	t.Setenv("hrun_tools", bin+":")

	s := open(t, wire.Options{State: state, Owner: "me", Spare: true})
	ran := filepath.Join(state, "ran")
	_, err := run(s, "true >"+sh.Word(ran))
	if err == nil {
		t.Fatal("the lock is taken")
	}
	s.Finish(time.Minute)
	if _, err := os.Stat(ran); err == nil {
		t.Error("the script has run")
	}
}
