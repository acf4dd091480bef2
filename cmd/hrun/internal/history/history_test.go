package history

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/runner/report"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newStore(t *testing.T, keep string) Store {
	env := map[string]string{"XDG_STATE_HOME": t.TempDir(), "HRUN_HISTORY_KEEP": keep}
	return must(Open(func(name string) string { return env[name] }))
}

func begin(s Store, id string, started time.Time, hosts ...string) *Journal {
	return s.Begin(record.Head{Format: record.Format, ID: id, Started: started}, record.NewRecorder(started, hosts, record.Policy{}))
}

func end(t *testing.T, j *Journal) {
	t.Helper()
	j.closeTimeout = time.Minute
	if err := j.Close(time.Now(), record.Ending{}); err != nil {
		t.Error(err)
	}
}

func ids(s Store) (all string) {
	for _, f := range must(s.Files()) {
		all += f.ID
	}
	return all
}

// await returns the newest record once it has that many entries.
func await(s Store, entries int) *record.Run {
	for ; ; time.Sleep(time.Millisecond) {
		if files := must(s.Files()); len(files) > 0 {
			if run, err := files[0].Read(); err == nil && len(run.Entries) == entries {
				return run
			}
		}
	}
}

func TestOpen(t *testing.T) {
	home := t.TempDir()
	usual := Limits{90 * 24 * time.Hour, 1000, 100e6}
	for _, c := range []struct {
		env     map[string]string
		want    Store
		invalid bool
	}{
		{map[string]string{"HOME": home, "XDG_STATE_HOME": "relative"}, Store{Dir: home + "/.local/state/hrun/history", Keep: usual}, false},
		{map[string]string{"HOME": home + "/missing", "HRUN_HISTORY": "full"}, Store{Full: true, Keep: usual}, false},
		{map[string]string{"HRUN_HISTORY": "OFF", "HRUN_HISTORY_KEEP": "2GB, 1d"}, Store{Off: true, Keep: Limits{24 * time.Hour, 1000, 2e9}}, false},
		{map[string]string{"HRUN_HISTORY": "none"}, Store{Off: true, Keep: usual}, true},
		{map[string]string{"HRUN_HISTORY_KEEP": "1y"}, Store{}, true},
		{map[string]string{"HRUN_HISTORY_KEEP": "0"}, Store{}, true},
	} {
		if got, err := Open(func(name string) string { return c.env[name] }); got != c.want || (err != nil) != c.invalid {
			t.Errorf("%v: got %+v, %v", c.env, got, err)
		}
	}
}

func TestConcurrentRuns(t *testing.T) {
	s := newStore(t, "")
	var all sync.WaitGroup
	for range 16 {
		all.Go(func() {
			id := NewID()
			j := begin(s, id, time.Now(), id)
			j.Report(report.Event{Kind: report.Task, Host: id, Result: report.Changed})
			end(t, j)
		})
	}
	all.Wait()
	files := must(s.Files())
	if len(files) != 16 {
		t.Fatalf("%d records", len(files))
	}
	for _, f := range files {
		if run := must(f.Read()); run.Result() != "changed" || run.Entries[0].Host != f.ID {
			t.Errorf("got %+v", run)
		}
	}
	for path, want := range map[string]os.FileMode{files[0].path: 0o600, s.Dir: 0o700, filepath.Dir(s.Dir): 0o700} {
		if got := must(os.Stat(path)).Mode().Perm(); got != want {
			t.Errorf("%s has mode %o", path, got)
		}
	}
}

func TestPruning(t *testing.T) {
	s, now := newStore(t, "2d,3"), time.Now()
	running := begin(s, "r", now.AddDate(0, 0, -9))
	await(s, 0)
	other := filepath.Join(s.Dir, "notes.json.gz")
	_ = must(os.Create(other)).Close()
	end(t, begin(s, "a", now.AddDate(0, 0, -3)))
	end(t, begin(s, "b", now))
	if ids(s) != "br" {
		t.Errorf("by age: %s", ids(s))
	}
	end(t, running)
	for i, id := range []string{"c", "d", "e"} {
		end(t, begin(s, id, now.Add(time.Duration(i+1)*time.Second)))
	}
	if ids(s) != "edc" {
		t.Errorf("by count: %s", ids(s))
	}
	s.Keep.Bytes = 1000
	large := begin(s, "f", now.Add(time.Minute))
	for range 100 {
		large.Report(report.Event{Kind: report.Warning, Warning: rand.Text()})
	}
	end(t, large)
	if ids(s) != "f" {
		t.Errorf("by size: %s", ids(s))
	}
	must(os.Stat(other))
}

// However a crash cuts a record, it reads as that of a killed run.
func TestCutRecord(t *testing.T) {
	s := newStore(t, "")
	j := begin(s, "a", time.Now(), "web")
	j.Report(report.Event{Kind: report.Task, Host: "web", Result: report.Changed})
	if run := await(s, 1); run.State != record.Running {
		t.Errorf("the run is %s", run.State)
	}
	f := must(s.Files())[0]
	written := must(os.Stat(f.path)).Size()
	end(t, j)
	for size := written + 20; size >= 0; size-- {
		if err := os.Truncate(f.path, size); err != nil {
			t.Fatal(err)
		}
		run, err := f.Read()
		if err != nil || run.ID != "a" || run.State != record.Killed || size >= written && len(run.Entries) != 1 {
			t.Fatalf("%d bytes: got %+v, %v", size, run, err)
		}
	}
}

func TestStalledDisk(t *testing.T) {
	s := newStore(t, "")
	s.Dir = filepath.Join(t.TempDir(), "stalled")
	if err := syscall.Mkfifo(s.Dir, 0o600); err != nil { // opening it blocks
		t.Fatal(err)
	}
	j := begin(s, "a", time.Now())
	for range 1000 {
		j.Report(report.Event{Kind: report.Task, Host: "web", Result: report.Changed})
	}
	j.closeTimeout = time.Millisecond
	if err := j.Close(time.Now(), record.Ending{}); err == nil || !strings.Contains(err.Error(), "does not respond") {
		t.Errorf("got %v", err)
	}
	_ = must(os.OpenFile(s.Dir, os.O_WRONLY, 0)).Close()
}

func TestTenThousandHosts(t *testing.T) {
	s, started := newStore(t, ""), time.Now()
	j := begin(s, "a", started)
	summary := report.Summary{Hosts: map[string]report.Counts{}}
	for i := range 10_000 {
		e := report.Event{Kind: report.Task, Time: started.Add(time.Duration(i*7+i*i%13) * time.Millisecond), Host: fmt.Sprintf("web%05d.example.com", i)}
		for n := range 20 {
			e.Task, e.Result = strings.Repeat("x", n), report.OK
			j.Report(e)
		}
		e.Kind, e.Task = report.Progress, "file /etc/motd"
		j.Report(e)
		e.Kind, e.Result, e.Steps = report.Task, report.Changed, []report.Step{{Field: "content", Was: "a\n", Want: "b\n"}}
		j.Report(e)
		summary.Hosts[e.Host] = report.Counts{OK: 20, Changed: 1, Trips: 2}
	}
	j.Report(report.Event{Kind: report.Done, Summary: &summary})
	end(t, j)
	f := must(s.Files())[0]
	size := must(os.Stat(f.path)).Size()
	t.Logf("%d bytes", size)
	if run := must(f.Read()); size > 400_000 || len(run.Entries) != 10_000 || run.Total().OK != 200_000 {
		t.Errorf("%d bytes, %d entries, %+v", size, len(run.Entries), run.Total())
	}
}

// The files in testdata were written by hrun, and must open in every later release.
func TestStoredSamples(t *testing.T) {
	var got []string
	for _, f := range must(Store{Dir: "testdata/format1"}.Files()) {
		run := must(f.Read())
		got = append(got, fmt.Sprintf("%s: %s, exit %d, %d hosts, %d unfinished", run.CommandLine(), run.Result(), run.Status, len(run.Hosts), len(run.Unfinished)))
		for _, e := range run.Entries {
			got = append(got, fmt.Sprintf("  %s %s %q %d steps %q %v", e.Host, e.Result, e.Task, len(e.Steps), e.Stderr, e.Err))
		}
	}
	if want := must(os.ReadFile("testdata/format1.txt")); strings.Join(got, "\n")+"\n" != string(want) {
		t.Errorf("got:\n%s", strings.Join(got, "\n"))
	}
}

func TestSudoLeavesTheUsersHistoryAlone(t *testing.T) {
	home := t.TempDir()
	if os.Geteuid() == 0 {
		if err := os.Chown(home, 1000, 1000); err != nil {
			t.Fatal(err)
		}
	}
	const rest = "/.local/state/hrun/history"
	for _, env := range []map[string]string{{"HOME": home}, {"HOME": "/", "XDG_STATE_HOME": home + "/.local/state"}} {
		for uid, want := range map[int]string{0: must(user.LookupId("0")).HomeDir + rest, 1000: home + rest} {
			if got := directory(func(name string) string { return env[name] }, uid); got != want {
				t.Errorf("user %d with %v: got %s, want %s", uid, env, got, want)
			}
		}
	}
}
