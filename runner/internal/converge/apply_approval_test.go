package converge_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// refuses approves all changes but that of one task.
func refuses(title string) func(report.Event) error {
	return func(e report.Event) error {
		if e.Task == title {
			return errors.New("not " + title)
		}
		return nil
	}
}

// asked runs the stage, and expects which changes a saved plan is asked about.
func asked(want string) func(*world) {
	return func(w *world) {
		var got []string
		w.config.Planned = func(e report.Event, next bool) error {
			got = append(got, fmt.Sprintf("%s=%s next:%t harmless:%t", e.Task, e.Steps[0].Want, next, e.Harmless))
			return refuses("unplanned")(e)
		}
		w.start(nil)
		w.stage()
		w.expect("asked", strings.Join(got, ", "), want)
	}
}

func TestNoChangeIsSentWithoutApproval(t *testing.T) {
	play(t, []scenario{{
		rule:    "the changes before a refused one are made",
		config:  converge.Config{Approve: refuses("b")},
		work:    steps{differs("a"), differs("b"), differs("c")},
		trips:   "probe a b c | apply a, probe b c",
		results: "a changed, b failed, c skipped",
		err:     "...refused: not b",
	}, {
		rule:    "a refusal is neither repeated nor ignored",
		config:  converge.Config{Approve: refuses("a")},
		work:    steps{differs("a", tries(2), ignored), differs("b")},
		trips:   "probe a b",
		results: "a failed, b skipped",
		err:     "...refused: not a",
	}, {
		rule:    "a saved plan is asked again once the change is next, and no approval overrules it",
		config:  converge.Config{Approve: refuses("nothing")},
		work:    steps{differs("a"), inSync("b"), differs("unplanned")},
		run:     asked("a=new next:true harmless:false, unplanned=new next:false harmless:false, unplanned=new next:true harmless:false"),
		results: "a changed, b ok, unplanned failed",
		err:     "...refused: not unplanned",
	}, {
		rule:    "it is told which changes are harmless, and no secret",
		work:    steps{differs("a", waits), differs("b", housekeeping), playbook(differs("c", wants("hunter2"), hasSecret("hunter2")))},
		run:     asked("a=new next:true harmless:true, b=new next:false harmless:true, c=(secret) next:true harmless:false"),
		results: "a ok, b ok, c changed",
	}, {
		rule:    "clearing a marker needs none",
		left:    "condition of a, h",
		work:    steps{inSync("a", conditional), handler("h")},
		on:      incidents{"probe h": {prints(program.Satisfied)}, "guard h": {prints(program.Satisfied)}},
		run:     asked(""),
		results: "a ok, h ok",
	}, {
		rule:    "running a handler does",
		config:  converge.Config{Approve: refuses("h")},
		left:    "h",
		work:    steps{handler("h")},
		results: "h failed",
		err:     "...refused: not h",
		pending: "h",
	}})
}

// digestOf returns the digest that a check reports for a step, and expects an apply to ask for the same.
func digestOf(t *testing.T, s *program.Step, state string) (digest string) {
	synctest.Test(t, func(t *testing.T) {
		for _, check := range []bool{true, false} {
			of := scenario{check: check, work: steps{s}, on: incidents{"probe a": {prints(state)}}}
			w := &world{scenario: of, t: t, lab: newLab(t, of)}
			w.config.Approve = func(e report.Event) error {
				w.expect("digest of the apply", e.Digest, digest)
				return io.EOF
			}
			w.start(nil)
			w.stage()
			if check {
				digest = fmt.Sprint(w.field("a.Digest"))
			}
		}
	})
	return digest
}

func TestDigestIdentifiesAChange(t *testing.T) {
	t.Parallel()
	usual := digestOf(t, differs("a"), "old")
	for name, c := range map[string]struct {
		step  *program.Step
		state string
		same  bool
	}{
		"another script":              {differs("a", withStep(func(s *tasks.Step) { s.Do = "other" })), "old", true},
		"another state":               {differs("a"), "other", false},
		"a field that the diff lacks": {differs("a", manages("b")), "old", false},
		"another user":                {differs("a", func(s *program.Step) { s.User = "app" }), "old", false},
		"the steps around an update":  {differs("a", func(s *program.Step) { s.Covers = steps{script("drain")} }), "old", false},
	} {
		if got := digestOf(t, c.step, c.state); (got == usual) != c.same {
			t.Errorf("with %s: got %q, and usually %q", name, got, usual)
		}
	}
	if got := digestOf(t, differs("a", hidden, func(s *program.Step) { s.Source = "source" }), "old"); got != "source" {
		t.Errorf("a hidden task has %q", got)
	}
	if got := digestOf(t, inSync("a"), "old"); got != "" {
		t.Errorf("a task in sync has %q", got)
	}
}
