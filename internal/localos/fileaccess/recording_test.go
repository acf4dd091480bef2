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

func TestRecordingHasTheOpensAfterAMark(t *testing.T) {
	dir := t.TempDir()
	open := func() { _, _ = os.ReadFile(dir + "/missing") }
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
	opens, err := r.Stop()

	var got []string
	for _, o := range opens {
		inTest := slices.ContainsFunc(o.Stack, func(f xtrace.StackFrame) bool { return strings.HasSuffix(f.File, "/recording_test.go") })
		if inTest && (o.Mark < 4 || o.Program) { // package exec also opens the null device
			got = append(got, fmt.Sprint(o.Mark, o.Program))
		}
	}
	got = slices.CompactFunc(got, func(a, b string) bool { return a == b && a == "4 true" })
	if want := []string{"1 false", "2 false", "3 false", "4 true"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, want %q; error: %v", got, want, err)
	}
}

func TestTraceOfALaterRelease(t *testing.T) {
	_, err := opensIn(strings.NewReader("go 1.99 trace\x00\x00\x00"))
	if !strings.Contains(fmt.Sprint(err), "cannot read the execution trace") {
		t.Errorf("error: %v", err)
	}
}
