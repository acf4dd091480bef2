package record

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner/report"
)

func at(ms int) time.Time { return time.Date(2026, 1, 2, 3, 4, 5, ms*1e6, time.UTC) }

func assemble(t *testing.T, r *Recorder) *Run {
	t.Helper()
	run, err := Assemble(Head{Started: at(0)}, r.Take())
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// fill sets everything in a value to something other than zero.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString("x")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int:
		v.SetInt(2)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Struct:
		for f, field := range v.Fields() {
			if f.IsExported() {
				fill(field)
			}
		}
	}
}

// A field that is added to events must be stored, or left out here.
func TestEveryFieldSurvives(t *testing.T) {
	var e report.Event
	var counts report.Counts
	fill(reflect.ValueOf(&e).Elem())
	fill(reflect.ValueOf(&counts).Elem())
	summary := e.Summary
	summary.Elapsed, summary.Hosts = time.Second, map[string]report.Counts{"x": counts}
	e.Digest, e.Line, e.Summary = "", "", nil
	summary.Slowest = nil                 // a run has it apart
	e.Steps[0].Private = false            // only for plans
	e.Continued = false                   // the parts of a task are stored as one
	e.Condition.Values[0].Private = false // it only decides whether the text is stored
	e.Kind, e.Time, e.Took, e.Err = report.Task, at(30), 20*time.Millisecond, errors.New("x: broken")
	r := NewRecorder(at(0), nil, Policy{Diffs: true, Printed: true})
	r.Report(e)
	r.Report(report.Event{Kind: report.Done, Summary: summary})
	r.End(at(40), Ending{})
	run := assemble(t, r)
	e.Printed = nil       // it must not be stored
	e.LiteralName = false // it only decides how the name is masked
	if diff := cmp.Diff(e, run.Entries[0].Event, cmp.Transformer("text", error.Error)) + cmp.Diff(summary, run.Summary); diff != "" {
		t.Error(diff)
	}
}

func TestKilledRun(t *testing.T) {
	r := NewRecorder(at(0), []string{"a", "b"}, Policy{})
	for i, task := range []string{"probing", "silent", "first", "first", "second"} {
		r.Report(report.Event{Kind: report.Progress, Time: at(10 * i), Host: "a", Task: task})
	}
	r.Report(report.Event{Kind: report.Task, Time: at(90), Took: time.Millisecond, Host: "a", Task: "first", Result: report.Changed})
	run := assemble(t, r)
	if len(run.Unfinished) != 1 || run.Unfinished[0].Task != "second" || len(run.Entries) != 1 || run.Entries[0].Began != at(20) {
		t.Errorf("got %+v", run)
	}
	if verdict, _ := run.Verdict(); run.Result() != "killed" || verdict != "Killed: 1 change made" {
		t.Errorf("got %s, %q", run.Result(), verdict)
	}
}

func TestPolicy(t *testing.T) {
	var known secret.Set
	known.Add("hunter2")
	change := Entry{Event: report.Event{Kind: report.Task, Task: "say hunter2", Result: report.Changed, Steps: []report.Step{
		{Field: "content", Was: "old\n", Want: "unknown\nhunter2\ntoken = abc\n"}, {Field: "mode", Was: "0600", Want: "0644"},
	}}}
	output := "first\n" + strings.Repeat("more\n", 30) + "last\n"
	entries := []Entry{change, FromExec(at(0), report.Exec{Stdout: "answer"}), FromExec(at(0), report.Exec{Status: 1, Stderr: output})}
	for _, c := range []struct {
		policy    Policy
		has, lack []string
	}{
		{Policy{Secrets: &known}, []string{"content +3 -1", "0644", "last"}, []string{"unknown", "answer", "first"}},
		{Policy{Secrets: &known, Diffs: true, Output: true}, []string{"unknown", "answer", "first"}, nil},
	} {
		kept := ""
		for _, e := range entries {
			kept += fmt.Sprint(c.policy.Redacted(e))
		}
		for _, text := range slices.Concat(c.has, c.lack, []string{"hunter2", "abc"}) {
			if strings.Contains(kept, text) != slices.Contains(c.has, text) {
				t.Errorf("diffs %t: wrong about %q: %s", c.policy.Diffs, text, kept)
			}
		}
	}
}

func TestTasksInSyncCostNoMemory(t *testing.T) {
	r := NewRecorder(at(0), []string{"a"}, Policy{})
	e := report.Event{Kind: report.Task, Time: at(1), Host: "a", Stage: "s", Task: "t", Result: report.OK}
	if n := testing.AllocsPerRun(100, func() { r.Report(e) }); n > 0 || len(r.Updated()) > 0 {
		t.Errorf("%v allocations, %d writes", n, len(r.Updated()))
	}
}

func TestLimitsKeepFailures(t *testing.T) {
	r := NewRecorder(at(0), []string{"a"}, Policy{Diffs: true})
	change := report.Event{Kind: report.Task, Host: "a", Result: report.Changed, Steps: []report.Step{{Field: "content", Was: "a\n", Want: "b\n"}}}
	r.size, r.seen = maxDetailed+1, maxSeen-1
	r.Report(change)
	r.Report(change)
	r.Report(report.Event{Kind: report.Task, Host: "a", Result: report.Failed})
	r.End(at(1), Ending{})
	run := assemble(t, r)
	if len(run.Entries) != 2 || !run.Entries[0].TooLarge || !run.Entries[1].Failed() || run.Omitted != 1 || run.Caveats() == nil {
		t.Errorf("got %+v", run)
	}
}

func TestReadRefuses(t *testing.T) {
	for stored, want := range map[string]string{
		`{"hrun_record":2,"hrun":"v9"}`:          `format 2, from hrun "v9"`,
		`{"other":1}`:                            "not a record",
		`{"hrun_record":1} {"seen":[[0,0,0,0]]}`: "damaged",
	} {
		if _, err := Read(strings.NewReader(stored)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", stored, err)
		}
	}
}

func TestPlanIsShownByStage(t *testing.T) {
	var entries []Entry
	for _, name := range []string{"a/late", "b/early", "b/late"} {
		host, stage, _ := strings.Cut(name, "/")
		entries = append(entries, Entry{Event: report.Event{Host: host, Stage: stage}})
	}
	byStage(entries)
	if entries[0].Stage != "early" || entries[1].Host != "a" {
		t.Errorf("got %+v", entries)
	}
}

func TestOnlyHunksAreKept(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		var lines []string
		for i := range 60 {
			lines = append(lines, []string{"\n", fmt.Sprintf("line %d.\n", i), fmt.Sprintf("other %d.\n", i)}[random.IntN(3)])
		}
		s := report.Step{Field: "content", Was: strings.Join(lines, "") + "end"}
		for range random.IntN(4) {
			i := random.IntN(len(lines) - 3)
			lines = slices.Replace(lines, i, i+random.IntN(3), []string{"", "\n", "new\n", "\n\nnew\n\n"}[random.IntN(4)])
		}
		s.Want = strings.Join(lines, "") + "end"
		kept, diff := Policy{Diffs: true}.Redacted(Entry{Event: report.Event{Steps: []report.Step{s}}}).Steps[0], s.Diff()
		if kept.Diff() != diff {
			t.Fatalf("got:\n%s\nwant:\n%s", kept.Diff(), diff)
		}
		for line := range strings.Lines(kept.Was + "\n" + kept.Want) {
			if strings.Contains(line, ".") && !strings.Contains(diff, line) {
				t.Fatalf("kept %q, which is not in:\n%s", line, diff)
			}
		}
	}
}

func TestTailOfOutput(t *testing.T) {
	for _, start := range []string{"-----BEGIN PRIVATE KEY-----\n", "password: |\n"} {
		e := Policy{}.Redacted(FromExec(at(0), report.Exec{Status: 1, Stdout: start + strings.Repeat(" AAAA\n", 50)}))
		if strings.Count(e.Stdout, "(secret)\n") != tailLines || strings.Contains(e.Stdout, "AAAA") || !e.Withheld || e.TooLarge {
			t.Errorf("after %q: got %+v", start, e)
		}
	}
	e := Policy{Output: true}.Redacted(FromExec(at(0), report.Exec{Stdout: strings.Repeat("x\n", maxText)}))
	if notes := WithheldNotes([]Entry{e}); len(e.Stdout) != maxText || len(notes) != 1 || !strings.Contains(notes[0], "too large") {
		t.Errorf("got %d bytes and %q", len(e.Stdout), notes)
	}
}

func TestStageNameIsNoSetting(t *testing.T) {
	e := report.Event{Host: "a", Stage: "secrets", Task: "file /x", Err: errors.New("a: secrets: file /x: no space left")}
	if got := (Policy{}).Redacted(Entry{Event: e}).Err; got.Error() != e.Err.Error() {
		t.Errorf("got %q", got)
	}
}

func TestTaskIsToldFromActivity(t *testing.T) {
	r := NewRecorder(at(0), nil, Policy{})
	r.Report(report.Event{Kind: report.Progress, Host: "a", Task: "asking hosts", Line: "b, c"})
	r.Report(report.Event{Kind: report.Progress, Host: "a", Task: "asking the API"})
	if got := assemble(t, r).Unfinished; len(got) != 1 || got[0].Task != "asking the API" {
		t.Errorf("got %+v", got)
	}
}

// Workers go on after their client is killed.
func TestDistributedRunWithoutAnEnd(t *testing.T) {
	run, err := Read(strings.NewReader(`{"hrun_record":1,"distributed":"rollout"}` + "\n" + `{"hosts":["web"]}`))
	if err != nil {
		t.Fatal(err)
	}
	if notes := strings.Join(run.Caveats(), " "); run.Result() != "detached" || !strings.Contains(notes, "attach rollout") {
		t.Errorf("result %s: %s", run.Result(), notes)
	}
}
