package fileaccess

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	xtrace "golang.org/x/exp/trace"
)

func TestRecordingHasTheCallsAfterAMark(t *testing.T) {
	dir := t.TempDir()
	open := func() { _, _ = os.ReadFile("recording_test.go") }
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	marked := make(chan struct{})
	var others sync.WaitGroup
	others.Go(func() {
		<-marked
		open()
	})

	r := new(Observer).Record()
	if r == nil {
		t.Fatal("another trace is running")
	}
	open()
	r.Mark(1)
	close(marked)
	open()
	r.Mark(2)
	others.Go(open)
	others.Wait()
	r.Mark(3)
	_, _ = root.ReadFile("missing")
	_, _ = os.Stat(dir)
	r.Mark(4)
	_ = exec.Command("true").Run()
	calls, err := r.Stop()

	var got []string
	for _, c := range calls {
		inTest := slices.ContainsFunc(c.Stack, func(f xtrace.StackFrame) bool { return strings.HasSuffix(f.File, "/recording_test.go") })
		if inTest && (c.Mark < 4 || c.Action == Starts) { // package exec also looks for the program
			got = append(got, fmt.Sprint(c.Mark, " ", []string{Other: "other", Opens: "opens", Starts: "starts"}[c.Action]))
		}
	}
	got = slices.CompactFunc(got, func(a, b string) bool { return a == b && a == "4 starts" })
	if want := []string{"1 opens", "2 opens", "3 opens", "3 other", "4 starts"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, want %q; error: %v", got, want, err)
	}
}

func TestTraceOfALaterRelease(t *testing.T) {
	_, err := callsIn(strings.NewReader("go 1.99 trace\x00\x00\x00"))
	if !strings.Contains(fmt.Sprint(err), "cannot read the execution trace") {
		t.Errorf("error: %v", err)
	}
}
