package wire_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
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
		keepSpare(t, spare)
		runAlone(t, o, "cd "+sh.Word(spare)+" && rm removed owed/to-removed upload-recent && touch added")

		got := runAlone(t, o, `cd "$hrun_state" && echo "$hrun_state" * owed/*`)
		if want := state + " added kept lock owed owed/to-kept"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

// keepSpare creates a spare directory that stays in use until its file upload-recent is removed.
func keepSpare(t *testing.T, spare string) {
	t.Helper()
	must(t, os.Mkdir(spare, 0o700))
	must(t, os.WriteFile(filepath.Join(spare, "upload-recent"), nil, 0o600))
}

// standIn puts a script before a program, until the returned function is called.
func standIn(t *testing.T, program, script string) (remove func()) {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, program)
	must(t, os.WriteFile(path, []byte("#!/bin/sh\n"+script), 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "hrun-self"), []byte("#!/bin/sh\necho 0 boot\n"), 0o700))
	t.Setenv("hrun_tools", dir+":")
	return func() { must(t, os.Remove(path)) }
}

func TestPartialCopyInTheSpareCountsForNothing(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		state, spare := newSpare(t)
		o := wire.Options{State: state, Owner: "me", Spare: true}
		const show = `echo "$hrun_state" $(cat "$hrun_state"/owed/to-restart)`
		runAlone(t, o, `cd "$hrun_state" && mkdir owed && echo whole >owed/to-restart`)
		keepSpare(t, spare)
		expect := func(when string, o wire.Options) {
			t.Helper()
			if got, want := runAlone(t, o, show), state+" whole"; got != want {
				t.Errorf("%s: got %s, want %s", when, got, want)
			}
		}

		repair := standIn(t, "cp", `[ -d "$3" ] && to=$3/${2##*/} || to=$3; printf wh >"$to"; exit 1`)
		expect("while the spare directory is full", o)
		expect("without the lock", wire.Options{State: state})
		repair()
		must(t, os.Remove(filepath.Join(spare, "upload-recent")))
		expect("afterwards", o)
	})
}

func TestRecordsAreWrittenInTheSpare(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		state, spare := newSpare(t)
		o := wire.Options{State: state, Owner: "me", Spare: true}
		const files = "record other run/guard tables/changed tables/removed"
		expect := func(when, want string) {
			t.Helper()
			got := runAlone(t, o, "cd "+sh.Word(state)+" && echo $(cat "+files+" 2>/dev/null)")
			if got != want {
				t.Errorf("%s, the disk has %q, want %q", when, got, want)
			}
		}
		runAlone(t, o, `cd "$hrun_state" && mkdir run tables && for f in `+files+`; do echo old >$f; done`)
		keepSpare(t, spare)
		runAlone(t, o, `cd "$hrun_state" && for f in record run/guard tables/changed; do echo new >$f; done && rm tables/removed`)
		must(t, os.WriteFile(filepath.Join(state, "other"), []byte("direct\n"), 0o600))
		expect("meanwhile", "old direct new old old")

		must(t, os.Remove(filepath.Join(spare, "upload-recent")))
		expect("afterwards", "new direct new new")
	})
}

func TestLockKeepsItsNameWhenTheDiskIsRepaired(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		state, spare := newSpare(t)
		must(t, os.Remove(state))
		keepSpare(t, spare)
		name := func() string {
			t.Helper()
			s := open(t, wire.Options{State: state, Owner: "me", Spare: true})
			defer s.Finish(time.Minute)
			_, err := run(s, "true")
			must(t, err)
			return s.Lock()
		}

		repair := standIn(t, "mkdir", `[ "$2" != `+sh.Quote(state)+` ] || { echo 'mkdir: No space left on device' >&2; exit 1; }
PATH=${PATH#*:} exec mkdir "$@"`)
		before := name()
		repair()
		if after := name(); before == "" || after != before {
			t.Errorf("the lock was %q, and is %q", before, after)
		}
	})
}

// flock(1) has statuses of its own for errors.
func TestNothingRunsAfterAnErrorOfTheLock(t *testing.T) {
	state, spare := newSpare(t)
	must(t, os.Mkdir(spare, 0o700))
	standIn(t, "flock", "exit 71")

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
