package wire_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestJobHasTheResultOfItsScript(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		s := open(t, wire.Options{Owner: "me"})
		const script = `echo "$hrun_state $hrun_path $hrun_umask"; env | grep -i hrun_job; sh -c 'kill -INT $$; echo ignored'; printf "it's" >&2; exit 7`
		want, err := run(s, script)
		if err != nil {
			t.Fatal(err)
		}
		job := wire.NewJob()
		for _, attach := range []sh.Script{job.Start(script, time.Minute), job.Resume()} {
			got, err := run(s, attach)
			if err != nil || got.Status != 7 || got.Stdout != want.Stdout || got.Stderr != want.Stderr {
				t.Errorf("got %+v and %v, want %+v", got, err, want)
			}
		}
		got, err := run(s, job.Remove()+"\n"+job.Resume())
		if err != nil || !wire.JobIsGone(got.Stderr) {
			t.Errorf("after its removal: %+v, %v", got, err)
		}
	})
}

func TestHostStopsAJobAtItsLimit(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		got, err := run(open(t, wire.Options{Owner: "me"}), wire.NewJob().Start("sleep 100; echo survived", time.Second-wire.JobSlack))
		if _, late := wire.JobWasLate(got.Stderr); err != nil || !late || strings.Contains(got.Stdout, "survived") {
			t.Errorf("%+v, %v", got, err)
		}
	})
}

func TestJobWithoutAStateDirectoryRunsInTheShell(t *testing.T) {
	t.Parallel()
	got, err := run(open(t, wire.Options{State: "/dev/null/state"}), wire.NewJob().Start("echo ran; exit 3", time.Minute))
	if err != nil || got.Status != 3 || got.Stdout != "ran\n" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestJobIsStoppedByATakeoverAndByAnUndo(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			options wire.Options
			script  sh.Script
		}{
			"takeover": {wire.Options{Owner: "second", LockWait: time.Minute, Ends: wire.Shells{Run: "first", Jobs: true}}, ":"},
			"undo":     {wire.Options{}, wire.Detached("first") + "stop_shells"},
		} {
			state := t.TempDir()
			c.options.State = state
			job := wire.NewJob()
			mark := sh.Word(state + "/started")
			first := open(t, wire.Options{Owner: "first", State: state})
			start := job.Start("echo >"+mark+"; sleep 100; echo survived", time.Hour)
			_, err := run(first, "(\n"+start+"\n) >/dev/null 2>&1 &\nuntil [ -e "+mark+" ]; do sleep 0.1; done")
			if err != nil {
				t.Fatal(err)
			}
			_ = first.Close() // only the job is left to be stopped
			_, err = run(open(t, wire.Options{Owner: "other", State: state}), ":")
			if err == nil || !strings.Contains(err.Error(), "an async job") {
				t.Errorf("before the %s, another run gets %v", name, err)
			}
			got, err := run(open(t, c.options), c.script+"\n"+job.Resume())
			if err != nil || got.Status == 0 || strings.Contains(got.Stdout, "survived") {
				t.Errorf("after the %s: %+v, %v", name, got, err)
			}
		}
	})
}
