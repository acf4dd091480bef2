package human

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

func changed(host, task string, steps ...report.Step) report.Event {
	return report.Event{Kind: report.Task, Host: host, Task: task, Result: report.Changed, Steps: steps}
}

// withLog runs the test on a fake clock, with the hosts w1 to w3. expect checks the
// lines printed since its last call.
func withLog(t *testing.T, test func(r *Reporter, expect func(...string))) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		r := New(&out, Options{Hosts: []string{"w1", "w2", "w3"}, Diff: true})
		defer r.Close()
		test(r, func(want ...string) {
			t.Helper()
			synctest.Wait()
			r.mu.Lock()
			defer r.mu.Unlock()
			check(t, reporttext.Lines(out.String()), want...)
			out.Reset()
		})
	})
}

func TestEqualResultsShareALine(t *testing.T) {
	withLog(t, func(r *Reporter, expect func(...string)) {
		r.Report(changed("w1", "a"))
		r.Report(changed("w2", "extra"))
		r.Report(changed("w2", "a"))
		r.Report(changed("w3", "a"))
		expect("  changed  w2      extra", "  changed  w[1-3]  a")
		r.Report(report.Event{Kind: report.Done, Summary: &report.Summary{Hosts: map[string]report.Counts{
			"w1": {Changed: 1, Trips: 2}, "w2": {Changed: 2}, "w3": {Changed: 1, Trips: 3},
		}}})
		expect("", "w2      changed=2", "w[1,3]  changed=1", "", "4 changes made. 3 hosts, 4 tasks, 0.0 s")
	})
}

func TestRepeatedTaskHasALineEachTime(t *testing.T) {
	withLog(t, func(r *Reporter, expect func(...string)) {
		id := 0 // positions differ between hosts
		for _, host := range []string{"w1", "w2", "w3"} {
			for _, task := range []string{"a", "a", "b", "a"} {
				e := changed(host, task)
				id++
				e.ID = fmt.Sprint(id)
				r.Report(e)
			}
		}
		expect("  changed  w[1-3]  a", "  changed  w[1-3]  a", "  changed  w[1-3]  b", "  changed  w[1-3]  a")
	})
}

func TestLongHostListIsComplete(t *testing.T) {
	var out strings.Builder
	hosts := []string{"amsterdam", "barcelona", "copenhagen"}
	r := New(&out, Options{Hosts: hosts})
	for _, host := range hosts {
		r.Report(changed(host, "a"))
	}
	r.Close()
	check(t, reporttext.Lines(out.String()), "  changed  3 hosts     a", indent+"hosts: amsterdam, barcelona, copenhagen")
}

func TestOnlyEqualDiffsAreShownOnce(t *testing.T) {
	withLog(t, func(r *Reporter, expect func(...string)) {
		step := func(was string) report.Step { return report.Step{Field: "f", Was: was + "\n", Want: "new\n"} }
		const header = indent + "| --- f (was)\n" + indent + "| +++ f (want)\n" + indent + "| @@ -1 +1 @@"
		r.Report(changed("w1", "a", step("old")))
		r.Report(changed("w2", "a", step("other")))
		time.Sleep(linger)
		expect("  changed  w1      a  f +1 -1", header, indent+"| -old", indent+"| +new",
			"  changed  w2      a  f +1 -1", header, indent+"| -other", indent+"| +new")
		r.Report(changed("w3", "a", step("old")))
		r.Close()
		expect("  changed  w3      a  f +1 -1", indent+"(f: same diff as for w1)")
	})
}

func TestNothingIsHeldAfterAnInterrupt(t *testing.T) {
	withLog(t, func(r *Reporter, expect func(...string)) {
		r.Report(changed("w1", "a"))
		r.Interrupt()
		expect("  changed  w1      a")
		r.Report(changed("w2", "a"))
		expect("  changed  w2      a")
	})
}

func TestRollingUpdateIsShownHostByHost(t *testing.T) {
	withLog(t, func(r *Reporter, expect func(...string)) {
		for _, host := range []string{"w1", "w2"} {
			r.Report(changed(host, "drain"))
			r.Report(changed(host, "turn at proxy"))
			expect("  changed  "+host+"      drain", "  changed  "+host+"      rolling update proxy")
		}
	})
}

func TestOnlyAResumedRollingUpdateHasALine(t *testing.T) {
	withLog(t, func(r *Reporter, expect func(...string)) {
		e := changed("w1", "turn at proxy", report.Step{Field: "state", Was: "begun", Want: "ended"})
		e.Type, e.Result = report.TypeRollingUpdate, report.OK
		r.Report(e)
		expect()
		e.Host, e.Found = "w2", "resumed from an earlier run"
		r.Report(e)
		expect("  ok       w2      rolling update proxy  finished, resumed from an earlier run")
	})
}

func TestOnlyTheTypeEndsARollingUpdate(t *testing.T) {
	withLog(t, func(r *Reporter, expect func(...string)) {
		e := changed("w1", "rolling update log")
		e.Type = report.TypeTask
		r.Report(e)
		expect()
		e.Task, e.Type = "proxy", report.TypeRollingUpdate
		r.Report(e)
		expect("  changed  w1      rolling update log", "  changed  w1      proxy")
	})
}

func TestLogShowsProgress(t *testing.T) {
	withLog(t, func(r *Reporter, expect func(...string)) {
		r.Report(report.Event{Kind: report.Progress, Time: time.Now(), Host: "w2", Task: "a"})
		r.Report(changed("w1", "a"))
		time.Sleep(linger)
		expect("  changed  w1      a")
		time.Sleep(heartbeat)
		expect("  running  w2      a  32s so far")
	})
}

func TestTerminalShowsHeldResults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w writes
		r := New(&w, Options{Hosts: []string{"w1", "w2"}, Size: func() (int, int) { return 80, 24 }})
		defer r.Close()
		r.Report(changed("w1", "a"))
		time.Sleep(refresh)
		synctest.Wait()
		r.mu.Lock()
		check(t, w, "  changed  w1      a\n  0:00   \n")
		r.mu.Unlock()
		time.Sleep(2 * maxHold)
		r.Report(changed("w2", "a"))
		r.Close()
		if got := strings.Join(w, ""); !strings.Contains(got, "  changed  w[1-2]  a\n") {
			t.Errorf("the slow host has a line of its own: %q", got)
		}
	})
}

func TestFoldingKeepsEveryResultInOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var f folder
		var rows []*row
		want, got := map[string]string{}, map[string]string{}
		now := start
		for range 60 {
			e := changed(fmt.Sprint(rapid.IntRange(0, 3).Draw(t, "host")), fmt.Sprint(rapid.IntRange(0, 4).Draw(t, "task")))
			want[e.Host] += e.Task
			f.add(row{key: reporttext.DigestOf(e.Task), event: e}, now)
			now = now.Add(time.Duration(rapid.IntRange(0, 3).Draw(t, "pause")) * refresh)
			rows = append(rows, f.takeDue(now)...)
		}
		for _, r := range append(rows, f.takeDue(now.Add(maxHold))...) {
			for _, host := range r.hosts {
				got[host] += r.event.Task
			}
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Fatal(d)
		}
	})
}
