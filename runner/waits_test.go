package runner_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The tests of this file run on a virtual clock, so their durations are exact.

// oddHost is a host beside a good one. Both have four knobs, and the good one has another
// in a later stage.
type oddHost struct {
	at      func(s *mockShell, step string)
	perKiB  time.Duration
	buffer  int
	knob    knob // of the odd host, but for the number
	options runner.Options
	prepare func(p *recipes.Play, odd inventory.Host)
	check   bool
}

const mockTaskTimeout = 5 * time.Minute

// run must be called in a bubble. It returns how long the run took.
func (o oddHost) run(ctx context.Context, t *testing.T) (runner.Result, time.Duration, error) {
	over := make(chan struct{})
	defer func() {
		close(over)
		time.Sleep(24 * time.Hour) // until the host has finished
	}()
	inv, err := inventory.New(
		inventory.Host{Name: "good", Connection: inventory.Connection{Kind: "mock"}},
		inventory.Host{Name: "odd", Connection: inventory.Connection{Kind: "mock"}},
	)
	if err != nil {
		t.Fatal(err)
	}
	o.options.TaskTimeout = mockTaskTimeout
	o.options.Dialers = transport.ByKind{"mock": mockDialer{
		"good": {name: "good", over: over, at: func(*mockShell, string) {}},
		"odd":  {name: "odd", over: over, at: o.at, perKiB: o.perKiB, buffer: o.buffer},
	}}
	recipe := recipe(func(p *recipes.Play) error {
		if o.prepare != nil {
			o.prepare(p, inv.Hosts()[1])
		}
		p.Stage("first", inv.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			for n := range 4 {
				k := map[string]knob{"odd": o.knob}[h.Name]
				k.N = n
				h.Do(k)
			}
			return nil
		}))
		p.Stage("second", inv.Hosts()[:1], recipes.RoleFunc(func(h *recipes.Host) error { h.Do(knob{N: 4}); return nil }))
		return nil
	})
	began, run := time.Now(), (*runner.Client).Apply
	if o.check {
		run = (*runner.Client).Check
	}
	result, err := run(runner.New(inv, o.options), ctx, recipe)
	return result, time.Since(began), err
}

// before returns a host that does something before each step with one of the prefixes.
func before(do func(*mockShell), prefixes ...string) func(*mockShell, string) {
	return func(s *mockShell, step string) {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(step, prefix) }) {
			do(s)
		}
	}
}

// freezes returns a host on which everything hangs from that step on, new shells too.
func freezes(prefix string) func(*mockShell, string) {
	var frozen atomic.Bool
	return func(s *mockShell, step string) {
		if strings.HasPrefix(step, prefix) {
			frozen.Store(true)
		}
		if frozen.Load() && (s.out != nil || step == prefix) {
			s.hang()
		}
	}
}

func chatter(s *mockShell) {
	for {
		if _, err := io.WriteString(s.out, strings.Repeat("endless output\n", 1000)); err != nil {
			return
		}
		time.Sleep(time.Second)
	}
}

func TestEveryWaitOnAHostHasADeadline(t *testing.T) {
	t.Parallel()
	const stalled, late = "stopped responding", "timed out after 5m0s"
	const soon, afterTimeout = time.Minute, mockTaskTimeout + 2*time.Minute
	hang := (*mockShell).hang
	var lines atomic.Int64
	var rebooted atomic.Bool
	for name, c := range map[string]struct {
		oddHost
		want   string
		within time.Duration
	}{
		"the login":                  {oddHost{at: freezes("dial")}, "no answer within 10s", soon},
		"a new shell":                {oddHost{at: freezes("open")}, "no answer within 10s", soon},
		"the greeting":               {oddHost{at: freezes("hello")}, "did not respond within 30s", 2 * soon},
		"the greeting on stderr":     {oddHost{at: freezes("stderr hello")}, "did not respond within 30s", 2 * soon},
		"the start of the lock":      {oddHost{at: freezes("start lock")}, stalled, soon},
		"the lock":                   {oddHost{at: freezes("locking")}, "while taking its lock", soon},
		"output in the lock":         {oddHost{at: before(chatter, "locking")}, stalled, soon},
		"the start of the questions": {oddHost{at: freezes("start questions")}, stalled, soon},
		"the questions":              {oddHost{at: freezes("end questions")}, stalled, soon},
		"the next probe":             {oddHost{at: freezes("start probe 1")}, stalled, soon},
		"output between probes":      {oddHost{at: before(chatter, "start probe 1")}, stalled, soon},
		"a start on stderr":          {oddHost{at: freezes("stderr start probe 1")}, stalled, soon},
		"an end on stderr":           {oddHost{at: freezes("stderr end probe 1")}, stalled, soon},
		"the end of a batch":         {oddHost{at: freezes("done")}, stalled, soon},
		"the next batch":             {oddHost{at: freezes("start guard 0")}, stalled, soon},
		"the next link":              {oddHost{at: freezes("start guard 1")}, stalled, soon},
		"the end of a chain":         {oddHost{at: freezes("stale")}, stalled, soon},
		"the arrival of a program":   {oddHost{at: before(hang, "start guard 0", "arrival")}, stalled, 2 * soon},
		"closing the connection":     {oddHost{at: before(hang, "locking", "close")}, stalled, 2 * soon},
		"the reading of a program": {oddHost{at: before(func(s *mockShell) {
			if lines.Add(1) > 1000 {
				s.hang()
			}
		}, "read"), knob: knob{Padding: 100 << 10}}, stalled, soon},
		"the exit status": {oddHost{at: func(s *mockShell, step string) {
			s.ended = s.ended || step == "start probe 1"
			before(hang, "exit")(s, step)
		}}, "the shell was closed", 3 * soon}, // it may be redialed three times
		"an upload": {oddHost{at: before(hang, "upload"), knob: knob{Padding: 2 << 20}}, "accepted no data", 3 * soon},

		"every probe":               {oddHost{at: before(hang, "end probe")}, late, afterTimeout},
		"every probe in check mode": {oddHost{at: before(hang, "end probe"), check: true}, late, afterTimeout},
		"every fact": {oddHost{at: before(hang, "end run"), prepare: func(p *recipes.Play, odd inventory.Host) {
			p.Stage("facts", []inventory.Host{odd}, recipes.RoleFunc(func(h *recipes.Host) error {
				for n := range 5 {
					h.Fact(fmt.Sprint(n), ":")
				}
				return nil
			}))
		}}, "timed out after 30s", 2 * soon},
		"a guard, and killing it":         {oddHost{at: freezes("start apply 0")}, "could not be killed", afterTimeout + soon},
		"an apply script, and killing it": {oddHost{at: freezes("end apply 0")}, "could not be killed", afterTimeout},
		"a reboot": {oddHost{knob: knob{Reboots: 10 * time.Minute}, at: func(s *mockShell, step string) {
			if step == "end apply 0 0" {
				s.ended = true
				rebooted.Store(true)
			} else if rebooted.Load() && strings.HasPrefix(step, "hello") {
				s.hang()
			}
		}}, "did not come back within 10m0s", 11 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				result, took, _ := c.run(t.Context(), t)
				if good := result.Hosts["good"]; good.Changed+good.Planned != 5 || good.Err != nil {
					t.Errorf("the good host: %+v", good)
				}
				err := result.Hosts["odd"].Err
				if err == nil || !strings.Contains(err.Error(), c.want) || took > c.within {
					t.Errorf("after %s: %v; want %q within %s", took, err, c.want, c.within)
				}
				if lost, ok := errors.AsType[*runner.HostError](err); c.want == stalled && (!ok || !lost.Lost || runner.ExitCode(err) == 0 || runner.Hint(err) == "") {
					t.Errorf("not a lost host with a hint: %v", err)
				}
			})
		})
	}
}

func TestSlowHostMissesNoDeadline(t *testing.T) {
	t.Parallel()
	sleep := func(d time.Duration) func(*mockShell) { return func(*mockShell) { time.Sleep(d) } }
	never := func(*mockShell, string) {}
	var waited atomic.Int64
	for name, c := range map[string]struct {
		oddHost
		least time.Duration
	}{
		"every step takes long":   {oddHost{at: before(sleep(29*time.Second), "start", "end", "stderr start", "stderr end", "stale", "done")}, 20 * time.Minute},
		"with a short timeout":    {oddHost{at: before(sleep(9*time.Second), "start", "done"), options: runner.Options{DialTimeout: time.Second}}, time.Minute},
		"scripts are silent":      {oddHost{at: before(sleep(mockTaskTimeout-time.Second), "end probe", "start apply", "end apply")}, time.Hour},
		"it reads slowly":         {oddHost{at: never, perKiB: time.Second / 4, knob: knob{Padding: 500 << 10}}, 8 * time.Minute},
		"a slow link has buffers": {oddHost{at: never, perKiB: time.Second, buffer: 2 << 20, knob: knob{Padding: 200 << 10}}, 13 * time.Minute},
		"answers arrive slowly": {oddHost{at: before(func(s *mockShell) {
			for range 600 {
				_, _ = io.WriteString(s.out, strings.Repeat("x", 1023)+"\n")
				time.Sleep(time.Second)
			}
		}, "end questions")}, 10 * time.Minute},
		"it probes twice after a change": {oddHost{at: before(func(s *mockShell) {
			s.mark("start guard 3")
			time.Sleep(mockTaskTimeout - time.Second)
		}, "stale")}, 4 * time.Minute},
		"the lock is held for long": {oddHost{options: runner.Options{LockWait: time.Hour, DialTimeout: time.Second}, at: before(func(s *mockShell) {
			if waited.Add(int64(s.lockWait)) < int64(30*time.Minute) {
				s.status = "1"
			}
			time.Sleep(s.lockWait + 9*time.Second)
		}, "locking")}, 30 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if result, took, err := c.run(t.Context(), t); err != nil || result.Hosts["odd"].Changed != 4 || took < c.least {
					t.Errorf("after %s: %+v, %v", took, result.Hosts["odd"], err)
				}
			})
		})
	}
}

// A read-only stage reports each task on its own, so it goes on after a timeout, but not
// for ever.
func TestReadOnlyStageGivesUpAfterThreeTimeouts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		_, _, err := oddHost{at: before((*mockShell).hang, "end probe"), check: true, prepare: func(p *recipes.Play, odd inventory.Host) {
			p.StageReadOnly("audit", []inventory.Host{odd}, recipes.RoleFunc(func(h *recipes.Host) error {
				for n := range 10 {
					h.Do(knob{N: n})
				}
				return nil
			}))
		}}.run(t.Context(), t)
		if text := fmt.Sprint(err); strings.Count(text, "probe timed out after") != 3 || strings.Count(text, "not checked") != 7 {
			t.Error(err)
		}
	})
}

// printsMuch is an apply script with many lines on standard error.
func printsMuch(lines int) func(*mockShell) {
	return func(s *mockShell) { _, _ = io.WriteString(s.errs, strings.Repeat("line\n", lines)) }
}

func TestSlowReporterDoesNotLoseAHost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		reporter := report.Func(func(e report.Event) {
			if strings.HasPrefix(e.Line, "line") {
				time.Sleep(time.Minute)
			}
		})
		o := oddHost{at: before(printsMuch(3), "end apply 0"), options: runner.Options{Reporter: reporter, Limit: "odd"}}
		if _, took, err := o.run(t.Context(), t); err != nil || took < 3*time.Minute {
			t.Errorf("after %s: %v", took, err)
		}
	})
}

func TestCanceledRunDoesNotFeedASlowReporter(t *testing.T) {
	t.Parallel()
	for _, commandLine := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			var last report.Event
			reporter := report.Func(func(e report.Event) {
				last = e
				if e.Kind == report.Warning {
					t.Error(e.Warning)
				}
				time.Sleep(5 * time.Millisecond)
			})
			o := oddHost{at: before(printsMuch(20000), "end apply 0"), options: runner.Options{Reporter: reporter, Limit: "odd", CommandLine: commandLine}}
			if _, took, err := o.run(ctx, t); !errors.Is(err, context.DeadlineExceeded) || took > 4*time.Second || last.Kind != report.Done {
				t.Errorf("after %s and a %s event: %v", took, last.Kind, err)
			}
		})
	}
}

func TestCanceledRunWaitsForItsReporterASecondInAll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		var kinds []report.Kind
		reporter := report.Func(func(e report.Event) {
			kinds = append(kinds, e.Kind)
			time.Sleep(500 * time.Millisecond)
		})
		_, _, err := oddHost{at: func(*mockShell, string) {}, options: runner.Options{Reporter: reporter}}.run(ctx, t)
		if !slices.Equal(kinds, []report.Kind{report.Task, report.Task, report.Done}) || !strings.Contains(fmt.Sprint(err), "events were dropped") {
			t.Errorf("%v: %v", kinds, err)
		}
	})
}

func TestLongLineIsShortenedInErrors(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const secret = "correct-horse-battery-staple"
		o := oddHost{at: before(func(s *mockShell) {
			_, _ = io.WriteString(s.out, strings.Repeat("x", 885)+secret+strings.Repeat("y", 60000)+"\n")
			s.hang()
		}, "end apply 0")}
		o.options.Conceal = append(o.options.Conceal, sh.NewSecret(secret))
		_, _, err := o.run(t.Context(), t)
		late, _ := errors.AsType[*runner.TimeoutError](err)
		if late == nil {
			t.Fatal(err)
		}
		long := strings.Repeat("z", 60000)
		drift := tasks.Change{Steps: []tasks.Step{{Field: "content", Was: long}}}
		for _, err := range []error{late, &runner.ScriptError{Stderr: long}, &runner.DriftError{Left: drift}} {
			if text := err.Error(); len(text) > 1200 || strings.Contains(text, "correct") || !strings.Contains(text, "more characters") {
				t.Errorf("%d bytes: %.1200s", len(text), text)
			}
		}
	})
}
