package converge_test

import (
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// judge is a flow that does the steps, and reports them as the one task t.
func judge(v program.Verdict, work ...*program.Step) *program.Step {
	v.ID = "t"
	v.Title = "t"
	return flow(func(d program.Driver) error {
		for _, s := range work {
			s.ID = v.ID
			s.Title = v.Title
			_, _ = d.Do(s, nil) // the verdict decides
		}
		_ = d.Report(v)
		return nil
	})
}

func TestVerdictDecidesTheResultOfATask(t *testing.T) {
	play(t, []scenario{{
		rule:    "steps in sync make one event",
		work:    steps{judge(program.Verdict{}, inSync("a", finds("fine")), inSync("b"))},
		results: "t ok",
		shows:   fields{"t.Found": "fine", "t.Type": report.TypeTask},
	}, {
		rule: "each change has an event, but the task counts once",
		work: steps{judge(program.Verdict{Changed: true}, differs("a"), inSync("b"), differs("c"))},
		run: func(w *world) {
			w.stage()
			results := slices.DeleteFunc(slices.Clone(w.events), func(e report.Event) bool { return !isResult(e) })
			w.expect("the first is continued", results[0].Continued, true)
		},
		results: "t changed, t changed",
		shows:   fields{"web1.Changed": 1, "web1.OK": 0, "t.Continued": false},
	}, {
		rule:    "a script that has failed may be ok",
		work:    steps{judge(program.Verdict{}, script("a"))},
		on:      incidents{"apply t": {both(fails, prints("out"))}},
		results: "t ok",
		shows:   fields{"t.Err": nil, "t.Stdout": "", "t.Stderr": ""},
	}, {
		rule:    "scripts that have succeeded may fail the task, which is then not also ok",
		work:    steps{judge(program.Verdict{Err: io.EOF, Place: "site.yml:3", Command: &program.Command{Stdout: "out"}}, script("a"), script("b"))},
		results: "t ok, t failed",
		shows:   fields{"web1.OK": 0, "web1.Failed": 1, "t.Source": "site.yml:3", "t.Stdout": "out", "t.Command.Stdout": ""},
	}, {
		rule:    "a task may change without a step",
		work:    steps{judge(program.Verdict{Changed: true, Handler: true, Message: "hello", Tries: 3, Site: program.Site{Place: "a.yml:1", Role: "web"}})},
		results: "t changed",
		shows:   fields{"t.Type": report.TypeHandler, "t.Found": "hello", "t.Tries": 3, "t.Place": "a.yml:1", "t.Role": "web"},
	}, {
		rule:    "in a check it is then planned",
		check:   true,
		work:    steps{judge(program.Verdict{Changed: true, Opaque: true, Provisional: true, Ran: true, UsesResults: true})},
		results: "t planned provisionally",
		shows:   fields{"t.Opaque": true, "t.Ran": true, "t.UsesResults": true},
	}, {
		rule:    "a task without a step is provisional after a script",
		check:   true,
		work:    steps{judge(program.Verdict{}), script("a"), judge(program.Verdict{})},
		results: "t ok, a planned, t ok provisionally",
	}, {
		rule:    "a planned script may not count",
		check:   true,
		work:    steps{judge(program.Verdict{}, script("a"))},
		results: "t ok",
		shows:   fields{"t.Found": uncounted.Note, "t.Opaque": false},
	}, {
		rule:    "a task that waits is identified by its source",
		check:   true,
		work:    steps{judge(program.Verdict{Waits: io.EOF, Source: "text"}, script("a"), script("b"))},
		results: "t waiting",
		shows:   fields{"t.Digest": "text", "t.Err": io.EOF},
	}, {
		rule:    "so is one that a saved plan has to allow",
		check:   true,
		work:    steps{judge(program.Verdict{Contingent: true, Source: "text"})},
		results: "t ok",
		shows:   fields{"t.Digest": "text"},
	}, {
		rule:    "a task that the check leaves out is counted",
		check:   true,
		work:    steps{judge(program.Verdict{Unchecked: "why", Skipped: true, Harmless: true})},
		results: "t skipped",
		shows:   fields{"t.Found": "not checked: why", "web1.Unchecked": 1, "web1.Harmless": 1},
	}, {
		rule:    "in a strict check none is harmless",
		check:   true,
		config:  converge.Config{StrictCheck: true},
		work:    steps{judge(program.Verdict{Unchecked: "why", Harmless: true})},
		results: "t ok",
		shows:   fields{"web1.Unchecked": 1, "web1.Harmless": 0},
	}, {
		rule:    "a failure that the play handles is not checked either",
		check:   true,
		work:    steps{judge(program.Verdict{Unchecked: "why", Err: io.EOF, Rescued: true})},
		results: "t rescued",
		shows:   fields{"t.Unchecked": true},
	}, {
		rule:    "a planned task is",
		check:   true,
		work:    steps{judge(program.Verdict{Unchecked: "why", Changed: true})},
		results: "t planned",
		shows:   fields{"t.Unchecked": false},
	}, {
		rule: "a task that does not apply names its condition",
		work: steps{flow(func(d program.Driver) error {
			d.Skip(program.Verdict{Title: "t", Handler: true, Condition: &program.Condition{Values: []program.Value{{Name: "port"}}}})
			return nil
		})},
		results: "t skipped",
		shows:   fields{"t.Condition.Values.0.Name": "port", "t.Type": report.TypeHandler, "web1.Inapplicable": 1, "web1.Skipped": 0},
	}, {
		rule:    "each task of a chain gets the time of its own script",
		work:    steps{playbook(script("a"), script("b"))},
		on:      incidents{"apply a": {takes(time.Second)}, "apply b": {takes(5 * time.Second)}},
		results: "a changed, b changed",
		shows:   fields{"a.Spent": "1.002s", "b.Spent": "5s"},
		took:    6 * time.Second,
	}, {
		rule:    "waiting for other hosts does not count",
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {playbook(script("a"))}, "web2": {playbook(inSync("x"), inSync("y"))}},
		on:      incidents{"apply a": {takes(time.Second)}},
		results: "web1: a changed; web2: x ok, y ok",
		shows:   fields{"y.Spent": "1ms"},
		took:    time.Second,
	}, {
		rule: "it supplies the evidence",
		work: steps{
			judge(program.Verdict{
				Command: &program.Command{Stdout: "out"}, Condition: &program.Condition{Text: "c"}, Quote: &program.Quote{Text: "q"}, YAML: "y",
			}),
		},
		results: "t ok",
		shows:   fields{"t.Command.Stdout": "out", "t.Stdout": "", "t.Condition.Text": "c", "t.Quote.Text": "q", "t.YAML": "y"},
	}, {
		rule: "a sleep drops the steps before it",
		work: steps{flow(func(d program.Driver) error {
			_, err := d.Do(script("first try"), nil)
			return errors.Join(err, sleep(d), interpret(d, script("a")))
		})},
		results: "a changed",
		took:    time.Second,
	}})
}

func TestHiddenTaskShowsNothing(t *testing.T) {
	play(t, []scenario{{
		rule:    "its diff, message and command are left out",
		work:    steps{judge(program.Verdict{Hidden: true, Changed: true, Message: "m", Command: &program.Command{}}, differs("a", hidden))},
		results: "t changed",
		shows:   fields{"t.Steps": "[]", "t.Found": "", "t.Command": nil},
	}, {
		rule: "so are its error and its output",
		work: steps{playbook(script("a", hidden))},
		on:   incidents{"apply a": {both(fails, prints("out"))}},
		run: func(w *world) {
			w.stage()
			w.expect("progress", w.progress(), "probing, idle, probing, a, a, idle")
		},
		results: "a failed",
		err:     "...has no_log",
		shows:   fields{"a.Stderr": "", "a.Stdout": ""},
	}, {
		rule:    "so is the reason why it waits",
		check:   true,
		work:    steps{judge(program.Verdict{Hidden: true, Waits: io.EOF})},
		results: "t waiting",
		shows:   fields{"t.Err": "...has no_log"},
	}, {
		rule:    "a refusal is shown",
		config:  converge.Config{Approve: refuses("a")},
		work:    steps{playbook(differs("a", hidden, ignored))},
		results: "a failed",
		err:     "...refused: not a",
	}, {
		rule:    "the secrets of steps are masked, also in a chain",
		work:    steps{unforeseen(script("a", hasSecret("hunter2"), finds("hunter2")), script("b", hasSecret("swordfish"), finds("swordfish")))},
		results: "a changed, b changed",
		shows:   fields{"a.Found": "(secret)", "b.Found": "(secret)"},
	}})
}

func TestBridgedModuleIsOneEvent(t *testing.T) {
	module := &program.Bridged{Digest: "call", Steps: []tasks.Step{{Field: "state"}}}
	bridged := func(s *program.Step) { s.Bridged = true }
	play(t, []scenario{{
		rule:    "it shows what the module reports, and not its scripts",
		work:    steps{judge(program.Verdict{Bridged: module, Changed: true}, script("a", bridged), script("b", bridged))},
		results: "t changed",
		shows:   fields{"t.Bridged": true, "t.Steps.0.Field": "state", "t.Digest": ""},
	}, {
		rule:    "a module that was only asked has not changed anything",
		work:    steps{judge(program.Verdict{Bridged: module, Changed: true, Hidden: true}, inSync("a", bridged))},
		results: "t planned",
		shows:   fields{"t.Steps": "[]"},
	}, {
		rule:    "a check says who has judged it",
		check:   true,
		work:    steps{judge(program.Verdict{Bridged: module, Changed: true})},
		results: "t planned",
		shows:   fields{"t.Found": "according to the module's own check", "t.Digest": "call"},
	}, {
		rule:    "the module cannot see planned changes",
		check:   true,
		work:    steps{differs("x"), judge(program.Verdict{Bridged: module})},
		results: "x planned, t ok",
		shows:   fields{"t.Found": "..., before the changes above"},
	}, {
		rule:    "one that waits is identified by its call",
		check:   true,
		work:    steps{judge(program.Verdict{Bridged: module, Waits: io.EOF, Source: "text"})},
		results: "t waiting",
		shows:   fields{"t.Digest": "call", "t.Found": ""},
	}})
}
