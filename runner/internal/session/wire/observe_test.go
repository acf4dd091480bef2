package wire_test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// publicDir returns a temporary directory that every user can search.
func publicDir(t testing.TB) string {
	dir := t.TempDir()
	must(t, os.Chmod(dir+"/..", 0o755))
	return dir
}

// system is a shell and the tools that come with it.
type system string

func systems() []system { return []system{"dash", "bash --posix", "busybox sh"} }

// onSystems runs the test on one system, or on all of them in a soak test.
func onSystems(t *testing.T, test func(*testing.T, system)) {
	for _, sys := range soak.Sample(t, 1, systems()...) {
		t.Run(strings.Fields(string(sys))[0], func(t *testing.T) { test(t, sys) })
	}
}

// open starts the shell, through the command prefix, as the first process of a PID
// namespace. So process IDs count its processes, and none of them outlives it.
func (sys system) open(t testing.TB, state string, prefix ...string) *wire.Session {
	t.Helper()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, strings.Fields(string(sys))[0])
	cmd := exec.Command("unshare", slices.Concat([]string{"--pid", "--kill-child", "--mount-proc"}, prefix, strings.Fields(string(sys)))...)
	stdin, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	stderr, err := cmd.StderrPipe()
	must(t, err)
	must(t, cmd.Start())
	s := wire.New(&transport.Shell{Stdin: stdin, Stdout: stdout, Stderr: stderr, Wait: sync.OnceValue(cmd.Wait), Close: cmd.Process.Kill}, wire.Options{State: state})
	t.Cleanup(func() { _ = s.Close() })
	must(t, s.Do(&wire.Batch{}, nil))
	if sys == "busybox sh" { // after the preamble, which sets PATH
		_, err := io.WriteString(stdin, "PATH="+sh.Quote(taskstest.NewHost(t, "busybox", nil).Shell.Path[0])+":$PATH\n")
		must(t, err)
	}
	return s
}

// observation returns the batch that observes the tasks, with the given probes. Which of
// them are answered does not depend on how long that takes.
func observation(all []tasks.Task, probeOf func(tasks.Task) sh.Script) *wire.Batch {
	b := &wire.Batch{}
	b.AwaitQuestions()
	return observe(b, all, probeOf)
}

func observe(b *wire.Batch, all []tasks.Task, probeOf func(tasks.Task) sh.Script) *wire.Batch {
	var probes []wire.Probe
	for i, task := range all {
		b.Define(i, probeOf(task))
		probes = append(probes, wire.Probe{Task: i, Of: task})
	}
	b.Holds(len(probes))
	b.Observe(probes)
	return b
}

const ran = "the probe ran\n"

// tellingProbe returns the task's probe, which first prints ran on standard error.
func tellingProbe(task tasks.Task) sh.Script { return "printf '" + ran + "' >&2; " + task.Probe() }

// compare checks that observing the tasks has the same results as running their
// probes, in one round trip. It returns which tasks did not need their probe.
func compare(t *testing.T, s *wire.Session, all ...tasks.Task) (answered []bool) {
	t.Helper()
	var scripts []sh.Script
	for _, task := range all {
		scripts = append(scripts, task.Probe())
	}
	want := probe(t, s, scripts...)
	var started []string
	s.Started = func(k wire.Kind, task int) { started = append(started, fmt.Sprint(k, " ", task)) }
	trips := s.Trips
	got := do(t, s, observation(all, tellingProbe))
	if len(got) != len(all) || len(started) != len(all) || s.Trips != trips+1 {
		t.Fatalf("%d tasks: %d starts, %d results, %d round trips", len(all), len(started), len(got), s.Trips-trips)
	}
	for i, r := range got {
		if r.Kind != wire.Probed || r.Task != i || started[i] != fmt.Sprint("probe ", i) || r.Status != want[i].Status || r.Stdout != want[i].Stdout {
			t.Errorf("%T %q: %s started, %s %d ended with %d and %.200q, want %d and %.200q", all[i], all[i], started[i], r.Kind, r.Task, r.Status, r.Stdout, want[i].Status, want[i].Stdout)
		}
		answered = append(answered, !strings.HasPrefix(r.Stderr, ran))
	}
	return answered
}

// scripted is a task with any question.
type scripted struct {
	file.Content
	question tasks.Question
}

func (s scripted) Probe() sh.Script         { return s.question.Probe }
func (s scripted) Question() tasks.Question { return s.question }

func TestObserveFallsBackToTheProbe(t *testing.T) {
	good := scripted{question: tasks.Question{Probe: "echo a b", Query: `words="$*"`, Subject: "a b", Answer: "echo $words"}}
	onSystems(t, func(t *testing.T, sys system) {
		s := sys.open(t, t.TempDir())
		for _, c := range []struct {
			probe, query, answer sh.Script
			answered             bool
		}{
			{":", "", ":", true},
			{"printf x", "echo noise; echo noise >&2", "printf x", true},
			{`printf '\n\n*\n\n'`, "IFS=x; set -f", `cat; printf '\n\n*\n\n'`, true},
			{"echo x", "", "echo half; return 1", false},
			{"echo x", "", "echo half; return 10", false},
			{"echo x", "false", "echo wrong", false},
			{"echo x", "exit 0", "echo wrong", false},
			{"echo x", "", "echo half; exit 0", false},
			{"echo x", "", "echo 'unbalanced", false},
			{"echo x; exit 2", "", "false", false},
			{`echo "${leak-}" /pro[c]`, "leak=1; set -f", "false", false},
		} {
			task := scripted{question: tasks.Question{Probe: c.probe, Query: c.query, Answer: c.answer}}
			if got, want := compare(t, s, good, good, task, good), []bool{true, true, c.answered, true}; !slices.Equal(got, want) {
				t.Errorf("query %q, answer %q: answered %v, want %v", c.query, c.answer, got, want)
			}
		}
		huge := scripted{question: tasks.Question{Probe: "echo x", Answer: "yes | head -c 4200000"}}
		compare(t, s, good, good, huge, good)
	})
}

func TestObserveDoesNotWaitForItsTimer(t *testing.T) {
	for _, sys := range systems()[:2] { // BusyBox has its own sleep
		dir := prepared(t, `cp /bin/sleep real; printf '#!/bin/sh\n(cd "%s" && ./real "$1") && : >"%s/expired"\n' "$PWD" "$PWD" >sleep; chmod +x sleep`)
		wantAnswered(t, 4, compare(t, sys.open(t, dir, mounting(dir, "/bin/sleep")...), filesInSync(t, 4)...))
		if _, err := os.Stat(dir + "/expired"); err == nil {
			t.Errorf("%s: the timer ran out", sys)
		}
	}
}

// renamed and reprobed inherit the question of the task that they embed.
type (
	renamed  struct{ file.Content }
	reprobed struct{ file.Content }
)

func (renamed) String() string      { return "another name" }
func (r reprobed) Probe() sh.Script { return "echo more\n" + r.Content.Probe() }

func TestAnOverriddenProbeInheritsNoAnswer(t *testing.T) {
	f := file.Content{Path: t.TempDir() + "/f"}
	got := compare(t, system("dash").open(t, t.TempDir()), f, f, f, renamed{f}, reprobed{f})
	if want := []bool{true, true, true, true, false}; !slices.Equal(got, want) {
		t.Errorf("answered %v, want %v", got, want)
	}
}

// filesInSync returns tasks for n files that need no change.
func filesInSync(t testing.TB, n int) []tasks.Task {
	dir := t.TempDir()
	var all []tasks.Task
	for i := range n {
		f := file.Content{Path: fmt.Sprintf("%s/%d", dir, i), Body: fmt.Sprintln(i)}
		must(t, os.WriteFile(f.Path, []byte(f.Body), 0o644))
		all = append(all, f)
	}
	return all
}

// processes returns how many processes the batch starts, and its results.
func processes(t *testing.T, s *wire.Session, b *wire.Batch) (int, []wire.Result) {
	t.Helper()
	pid := func() int {
		r, err := run(s, `read -r pid rest </proc/self/stat; printf %s "$pid"`)
		must(t, err)
		n, err := strconv.Atoi(r.Stdout)
		must(t, err)
		return n
	}
	before := pid()
	results := do(t, s, b)
	return pid() - before - 1, results
}

func TestAThousandFilesTakeADozenProcesses(t *testing.T) {
	all := filesInSync(t, 1000)
	onSystems(t, func(t *testing.T, sys system) {
		n, results := processes(t, sys.open(t, t.TempDir()), observation(all, tasks.Task.Probe))
		t.Logf("%d processes", n)
		if n > 12 {
			t.Errorf("%d processes for %d files", n, len(all))
		}
		for i, task := range all {
			if change, err := task.Plan(results[i].Stdout); err != nil || !change.Empty() {
				t.Fatalf("%s is not in sync: %q, %v", task, results[i].Stdout, err)
			}
		}
	})
}

// BenchmarkObserve measures 1,000 files in sync on a local shell.
func BenchmarkObserve(b *testing.B) {
	all := filesInSync(b, 1000)
	for _, sys := range systems() {
		b.Run(strings.Fields(string(sys))[0], func(b *testing.B) {
			s := sys.open(b, b.TempDir())
			for b.Loop() {
				must(b, s.Do(observation(all, tasks.Task.Probe), func(wire.Result) {}))
			}
		})
	}
}
