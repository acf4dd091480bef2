package runner_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport/faketransport"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// hooked returns a host whose shell logs the programs that a series starts. Before each, it
// runs the hook, with the command line in $* and its number in $call.
func (l *lab) hooked(shell string, hook sh.Script) runner.Options {
	testenv.NeedPrograms(l.t, shell)
	log := sh.Word(filepath.Join(l.dir, "calls"))
	prelude := `hook() { echo "$*" >>` + log + `; call=$(wc -l <` + log + `); ` + hook + "\n}\n"
	for _, name := range strings.Fields("cp chown chmod sync mv") {
		prelude += sh.Script(fmt.Sprintf("%[1]s() { hook %[1]s \"$@\" && command %[1]s \"$@\"; }\n", name))
	}
	host := &faketransport.Host{Run: func(program io.Reader, stdout, stderr io.Writer) int {
		cmd := exec.Command(shell)
		cmd.Args[0], cmd.SysProcAttr = "sh", &syscall.SysProcAttr{Setsid: true}
		cmd.Stdout, cmd.Stderr = stdout, stderr
		in, _ := cmd.StdinPipe() // it only fails after the start
		go func() {
			_, _ = io.Copy(in, io.MultiReader(strings.NewReader(string(prelude)), program))
			_ = in.Close()
		}()
		_ = cmd.Run() // its status says all
		return cmd.ProcessState.ExitCode()
	}}
	return runner.Options{Dialers: via(&faketransport.Dialer{Hosts: map[string]*faketransport.Host{"a": host}})}
}

func (l *lab) calls() []string {
	return strings.Split(strings.TrimSpace(l.read("", "calls")), "\n")
}

var seriesNames = []string{"one", "two", "three"}

// newSeries returns a lab in which "one" and "three" are old, and a play that writes all three.
func newSeries(t *testing.T, before ...cell) (*lab, recipe) {
	l := newLab(t, "a")
	l.write("a", "one", "old\n")
	l.write("a", "three", "old\n")
	return l, func(p *recipes.Play) error {
		return playOf(l.stage("files", func(h *recipes.Host) {
			ring := h.Handler("ring", action{Name: "ring", Log: l.path("", "bell")})
			for _, c := range before {
				c.Path, c.Do = l.path("", "cell"), "cd "+sh.Word(l.dir)+" && echo done >cell && "+c.Do
				h.Do(c)
			}
			for _, name := range seriesNames {
				h.DoThen(file.Content{Path: l.path("a", name), Body: "new\n"}, ring)
			}
		}))(p)
	}
}

// written returns how many files of [newSeries] are new. They must be the first ones, and the
// others must be untouched.
func (l *lab) written() (n int) {
	l.t.Helper()
	for i, name := range seriesNames {
		text, err := os.ReadFile(l.path("a", name))
		switch {
		case string(text) == "new\n" && n == i:
			n++
		case name == "two" && errors.Is(err, os.ErrNotExist), name != "two" && string(text) == "old\n":
		default:
			l.t.Errorf("%s is %q (%v) after %d new files", name, text, err, n)
		}
	}
	return n
}

func (l *lab) report(ctx context.Context, opts runner.Options, r recipe) (*record, error) {
	rec := &record{}
	opts.Reporter = rec
	_, err := l.apply(ctx, opts, r)
	return rec, err
}

func (l *lab) outcomes(rec *record) string {
	return strings.NewReplacer("file "+l.path("a", "")+"/", "", "handler ", "").Replace(rec.results())
}

func (l *lab) mustBeTidy() {
	l.t.Helper()
	if left, _ := filepath.Glob(l.path("a", ".hrun*")); left != nil {
		l.t.Errorf("left behind: %v", left)
	}
}

const allChanged = "one=changed two=changed three=changed ring=changed"

func TestSeriesSyncsFilesAndHandlersBeforeItRenames(t *testing.T) {
	t.Parallel()
	for _, shell := range []string{"dash", "bash", "busybox"} {
		t.Run(shell, func(t *testing.T) {
			l, play := newSeries(t)
			rec, err := l.report(t.Context(), l.hooked(shell, ":"), play)
			if got := l.outcomes(rec); err != nil || got != allChanged || l.written() != 3 {
				t.Errorf("%s: %s, %v", shell, got, err)
			}
			got := slices.DeleteFunc(l.calls(), func(c string) bool { return !strings.HasPrefix(c, "sync") && !strings.HasPrefix(c, "mv -fT") })
			want := []string{
				"sync ./one ./two ./three", "sync " + l.path("state-a", "owed"),
				"mv -fT ./one ../one", "mv -fT ./two ../two", "mv -fT ./three ../three", "sync ..",
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s ran\n%s", shell, strings.Join(got, "\n"))
			}
			l.mustBeTidy()
		})
	}
}

// Wherever the host dies, each file is whole, they change in order, the run does not call a
// changed file skipped, and the next run finishes the job.
func TestSeriesSurvivesACrashAtEveryStep(t *testing.T) {
	t.Parallel()
	whole, play := newSeries(t)
	if _, err := whole.report(t.Context(), whole.hooked("dash", ":"), play); err != nil {
		t.Fatal(err)
	}
	for call := range whole.calls() {
		l, play := newSeries(t)
		opts := l.hooked("dash", sh.Script(fmt.Sprintf(`[ "$call" != %d ] || kill -9 0`, call+1)))
		rec, _ := l.report(t.Context(), opts, play)
		n := l.written()
		for _, name := range seriesNames[:n] {
			if r := rec.find("file " + l.path("a", name)).Result; r != report.Changed && r != report.Failed {
				t.Errorf("killed before %q: %s is written, and %s", whole.calls()[call], name, r)
			}
		}
		if _, err := l.report(t.Context(), opts, play); err != nil || l.written() != 3 || l.read("", "bell") != "ring\n" {
			t.Errorf("killed before %q with %d written: the next run: %v, and the handler: %q", whole.calls()[call], n, err, l.read("", "bell"))
		}
	}
}

func TestSeriesMeetsTrouble(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		hook    sh.Script
		want    string
		written int
		pending bool
	}{
		"no file can be renamed": {hook: `[ "$2" != -fT ]`, want: "one=failed two=skipped three=skipped ring=skipped"},
		"one cannot be renamed":  {hook: `[ "$1 $3" != "mv ./two" ]`, want: "one=changed two=failed three=skipped ring=skipped", written: 1, pending: true},
		"a rename fails once":    {hook: `[ "$1 $3" != "mv ./two" ] || [ -e ../../failed ] || ! : >../../failed`, want: allChanged, written: 3},
		"no file can be synced":  {hook: `[ "$1 $2" != "sync ./one" ]`, want: "one=failed two=skipped three=skipped ring=skipped"},
		"a write is incomplete":  {hook: `[ "$1 $3" != "sync ./two" ] || echo ne >./two`, want: allChanged, written: 3},
		"cp cannot copy owners":  {hook: `[ "$1" != cp ]`, want: allChanged, written: 3},
		"the directory cannot be synced": {
			hook: `[ "$1 $2" != "sync .." ]`, want: "three=failed one=failed two=failed ring=skipped", written: 3, pending: true,
		},
		"the handler cannot be recorded": {hook: `[ "$1 $2" != "mv -f" ]`, want: "one=failed two=skipped three=skipped ring=skipped"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, play := newSeries(t)
			rec, err := l.report(t.Context(), l.hooked("dash", c.hook), play)
			if got := l.outcomes(rec); got != c.want || (err == nil) != (got == allChanged) || l.written() != c.written {
				t.Errorf("%s, with %d written: %v", got, l.written(), err)
			}
			if _, err := os.Stat(l.path("state-a", "owed/to-ring")); (err == nil) != c.pending {
				t.Errorf("the handler's record: %v", err)
			}
			l.mustBeTidy()
		})
	}
}

// A file that changes after it was probed, even while the series is staged, is planned again.
func TestSeriesDoesNotApplyAStalePlan(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		edit      sh.Script
		name, was string
	}{
		{"echo odd >../three", "three", "odd\n"},
		{"command chmod 600 ../three", "three", "600"},
		{"echo made >../two", "two", "made\n"},
		{"ln -s one ../two", "two", "link to one"},
		{"rm ../three; ln -s one ../three", "three", "link to one"},
		{"rm ../three", "three", "absent"},
	} {
		l, play := newSeries(t)
		rec, err := l.report(t.Context(), l.hooked("dash", `[ "$1 $2" != "sync ./one" ] || [ -e ../../edited ] || { : >../../edited; `+c.edit+`; }`), play)
		steps := rec.find("file " + l.path("a", c.name)).Steps
		if err != nil || l.written() != 3 || !slices.ContainsFunc(steps, func(s report.Step) bool { return s.Was == c.was }) {
			t.Errorf("after %s: %v, %+v", c.edit, err, steps)
		}
	}
}

func TestSeriesFollowsOnlyTrustedLinks(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	for owner, want := range map[sh.Script]int{"0": 3, "4": 0} {
		l, play := newSeries(t, cell{Want: "done", Do: "mv a real && ln -s real a && chown -h " + owner + " a"})
		_, err := l.report(t.Context(), l.hooked("dash", ":"), play)
		if l.written() != want || (want == 0) != (err != nil && strings.Contains(err.Error(), "is not followed")) {
			t.Errorf("a link of user %s: %d written, %v", owner, l.written(), err)
		}
		if together := slices.Contains(l.calls(), "sync ./one ./two ./three"); together != (want > 0) {
			t.Errorf("a link of user %s: ran %q", owner, l.calls())
		}
	}
}

// A task's timeout is not meant for the files of other tasks.
func TestSlowSeriesIsWrittenFileByFile(t *testing.T) {
	t.Parallel()
	l, play := newSeries(t)
	opts := l.hooked("dash", `[ "$1 $3" != "sync ./two" ] || sleep 600`)
	opts.TaskTimeout = hurried(nil).TaskTimeout
	if rec, err := l.report(t.Context(), opts, play); err != nil || l.outcomes(rec) != allChanged || l.written() != 3 {
		t.Errorf("%s, %v", l.outcomes(rec), err)
	}
	l.mustBeTidy()
}

// The host may finish a series that hrun has given up on, or no longer hears. Descriptor 3 keeps
// the connection open until then, so that the next one does not overtake the series. Without it,
// the delay would make that happen.
func TestSeriesThatEndsUnseenCountsAsChanged(t *testing.T) {
	t.Parallel()
	l, play := newSeries(t)
	opts := l.hooked("dash", `[ "$1 $3" != "sync ./two" ] || { trap '' PIPE; exec 3>&2 >/dev/null 2>&1; kill -9 $$; sleep 0.2; }`)
	if rec, err := l.report(t.Context(), opts, play); err != nil || l.outcomes(rec) != allChanged || l.written() != 3 {
		t.Errorf("%s, %v", l.outcomes(rec), err)
	}
}

func TestChainStopsIfAWrittenFileCannotBeProbed(t *testing.T) {
	t.Parallel()
	l, play := newSeries(t)
	opts := l.hooked("dash", `[ "$1 $2" != "sync .." ] || : >../../broken
}
sha256sum() { [ ! -e `+sh.Word(l.path("", "broken"))+` ] || [ -p /dev/stdin ] && command sha256sum "$@"`)
	if rec, err := l.report(t.Context(), opts, play); err == nil || !strings.HasSuffix(l.outcomes(rec), "ring=skipped") {
		t.Errorf("%s, %v", l.outcomes(rec), err)
	}
}

// With over a thousand tasks, series and questions run in shells of their own.
func TestSeriesAmongManyTasks(t *testing.T) {
	t.Parallel()
	const many, changed = 1010, 60
	l := newLab(t, "a")
	stage := l.stage("files", func(h *recipes.Host) {
		ring := h.Handler("ring", action{Name: "ring", Log: l.path("", "bell")})
		for i := range many {
			if i >= changed {
				l.write("a", fmt.Sprint(i), "it's new\n")
			}
			h.DoThen(file.Content{Path: l.path("a", fmt.Sprint(i)), Body: "it's new\n"}, ring)
		}
	})
	_, sum, err := l.run(false, stage)
	if got := sum.Hosts["a"]; err != nil || got.Changed != changed+1 || got.Trips != 2 || l.read("a", "59") != "it's new\n" || l.read("", "bell") != "ring\n" {
		t.Errorf("%+v, %v", got, err)
	}
	l.mustBeTidy()
}

func TestSeriesSeparatesHardLinks(t *testing.T) {
	t.Parallel()
	l, play := newSeries(t)
	l.remove("a", "three")
	if err := os.Link(l.path("a", "one"), l.path("a", "three")); err != nil {
		t.Fatal(err)
	}
	_, err := l.report(t.Context(), l.hooked("dash", ":"), play)
	l.write("a", "three", "old\n")
	if err != nil || l.written() != 2 {
		t.Errorf("%d written, %v", l.written(), err)
	}
}

func TestSeriesRecordsHandlersInARelativeStateDirectory(t *testing.T) {
	t.Parallel()
	l, play := newSeries(t)
	l.host[0].Connection.State = strings.TrimPrefix(l.host[0].Connection.State, "/")
	if rec, err := l.report(t.Context(), l.hooked("dash", ":"), play); err != nil || l.outcomes(rec) != allChanged {
		t.Errorf("%s, %v", l.outcomes(rec), err)
	}
}

func TestCanceledSeriesReportsWhatItHasWritten(t *testing.T) {
	t.Parallel()
	l, play := newSeries(t)
	fifo := l.path("", "reached")
	if err := unix.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		_, _ = os.ReadFile(fifo)
	}()
	rec, err := l.report(ctx, l.hooked("dash", `[ "$1 $3" != "mv ./two" ] || { : >`+sh.Word(fifo)+`; sleep 600; }`), play)
	if got := l.outcomes(rec); !errors.Is(err, context.Canceled) || got != "two=failed one=failed three=skipped ring=skipped" || l.written() != 1 {
		t.Errorf("%s, %v", got, err)
	}
	l.mustBeTidy()
}

// Files in sync are guarded together, and each still stops the chain if an earlier change has altered it.
func TestGuardsNoticeWhatAChangeHasAltered(t *testing.T) {
	t.Parallel()
	for _, shell := range soak.Sample(t, 1, "dash", "bash", "busybox") {
		for _, altered := range []string{"", "one", "three", "lines"} {
			l := newLab(t, "a")
			for _, name := range seriesNames {
				l.write("a", name, "new\n")
			}
			l.write("a", "lines", "a\x1eb\n")
			scribble := cell{Path: l.path("a", "first"), Want: "done"}
			if altered != "" {
				scribble.Scribble = l.path("a", altered)
			}
			stage := l.stage("files", func(h *recipes.Host) {
				h.Do(scribble)
				for _, name := range seriesNames {
					h.Do(file.Content{Path: l.path("a", name), Body: "new\n"})
				}
				h.Do(file.Line{Path: l.path("a", "lines"), Line: "a\x1eb"})
				h.Do(cell{Path: l.path("a", "last"), Want: "done", Do: "cd " + sh.Word(l.path("a", "")) + " && cat one three lines >saw && echo done >last"})
			})
			sum, err := l.apply(t.Context(), l.hooked(shell, ":"), playOf(stage))
			saw := strings.Replace(l.read("a", "saw"), "scribble\na", "a", 1)
			if extra := min(len(altered), 1); err != nil || saw != "new\nnew\na\x1eb\n" || sum.Hosts["a"].Changed != 2+extra || sum.Hosts["a"].Trips != 2+extra {
				t.Errorf("%s, %q altered: the last task saw %q; %+v, %v", shell, altered, saw, sum.Hosts["a"], err)
			}
		}
	}
}
