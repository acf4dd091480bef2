package runner_test

import (
	"fmt"
	"io"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport/faketransport"
	"github.com/hrun-dev/hrun/tasks/file"
)

// faraway is a host in memory whose shell is a real one, behind a link that
// takes 50 ms to it and back.
func faraway() *faketransport.Host {
	return &faketransport.Host{RoundTrip: 50 * time.Millisecond, Run: func(program io.Reader, stdout, stderr io.Writer) int {
		sh := exec.Command("sh")
		sh.Stdin, sh.Stdout, sh.Stderr = program, stdout, stderr
		_ = sh.Run() // its status says all
		return sh.ProcessState.ExitCode()
	}}
}

// farFiles brings files to the host of a lab over that link.
func (l *lab) farFiles(bodies []string) report.Counts {
	l.t.Helper()
	stage := l.stage("files", func(h *recipes.Host) {
		for i, body := range bodies {
			h.Do(file.Content{Path: l.path("a", fmt.Sprint(i)), Body: body})
		}
	})
	opts := runner.Options{Dialers: via(&faketransport.Dialer{Hosts: map[string]*faketransport.Host{"a": faraway()}})}
	began := time.Now()
	summary, err := l.apply(l.t.Context(), opts, playOf(stage))
	if err != nil {
		l.t.Fatal(err)
	}
	counts := summary.Hosts["a"]
	l.t.Logf("%d files: %d ok, %d changed, %d trips, %s", len(bodies), counts.OK, counts.Changed, counts.Trips, time.Since(began))
	return counts
}

// Output arrives while the program is still being sent. If both are large, neither side may block the
// other.
func TestManyFilesInSyncTakeOneTrip(t *testing.T) {
	l := newLab(t, "a")
	files := soak.Cases(50, 1000)
	bodies := make([]string, files)
	for i := range bodies {
		bodies[i] = strings.Repeat(fmt.Sprintln("line of file", i), 100)
		l.write("a", fmt.Sprint(i), bodies[i])
	}
	if c := l.farFiles(bodies); c.OK != files || c.Trips != 1 {
		t.Errorf("%d of %d files are in sync, in %d trips", c.OK, files, c.Trips)
	}
	for i := range files / 10 {
		bodies[i*10] += "changed\n" // the old body comes back, to be shown
	}
	if c := l.farFiles(bodies); c.Changed != files/10 || c.Trips > 3 {
		t.Errorf("%d of %d files are changed, in %d trips", c.Changed, files/10, c.Trips)
	}
}

func TestManyChangedFilesTakeTwoTrips(t *testing.T) {
	bodies := make([]string, soak.Cases(30, 100))
	for i := range bodies {
		bodies[i] = fmt.Sprintln("file", i)
	}
	if c := newLab(t, "a").farFiles(bodies); c.Changed != len(bodies) || c.Trips != 2 {
		t.Errorf("%d of %d files are changed, in %d trips", c.Changed, len(bodies), c.Trips)
	}
}
