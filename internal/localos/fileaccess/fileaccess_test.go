package fileaccess

import (
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/trace"
	"sync"
	"testing"
	"testing/synctest"
)

func TestObserve(t *testing.T) {
	dir := t.TempDir()
	missing := dir + "/missing"
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = root.Close() }()
	for name, c := range map[string]struct {
		fn   func()
		want Kind
	}{
		"nothing":            {func() {}, None},
		"garbage collection": {runtime.GC, None},
		"absolute path":      {func() { _, _ = filepath.Abs("name") }, None},
		"stat":               {func() { _, _ = os.Stat(missing) }, Tests},
		"OpenFile":           {func() { _, _ = os.OpenFile(missing, os.O_RDONLY, 0) }, Tests},
		"empty file":         {func() { _, _ = os.ReadFile(os.DevNull) }, Reads},
		"missing file":       {func() { _, _ = os.DirFS(dir).Open("missing") }, Reads},
		"file in a root":     {func() { _, _ = root.ReadFile("missing") }, Reads},
		"program":            {func() { _ = exec.Command("true").Run() }, Reads},
		"missing directory":  {func() { _, _ = filepath.Glob(missing + "/*") }, Lists},
		"listing in a root":  {func() { _, _ = fs.ReadDir(root.FS(), ".") }, Lists},
		"in a goroutine": {func() {
			var others sync.WaitGroup
			others.Go(func() { _, _ = os.ReadDir(dir) })
			others.Wait()
		}, Lists},
	} {
		got := new(Observer).Observe(c.fn)
		if got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestObserveBesideAnotherTrace(t *testing.T) {
	err := trace.Start(io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	defer trace.Stop()
	called := false
	got := new(Observer).Observe(func() { called = true })
	if got != Lists || !called || !trace.IsEnabled() {
		t.Errorf("got %v; called: %v; still tracing: %v", got, called, trace.IsEnabled())
	}
}

func TestNoTraceStartsInSynctest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		called := false
		got := new(Observer).Observe(func() { called = true })
		if recording := new(Observer).Record(); got != Lists || !called || recording != nil {
			t.Errorf("got %v and %v; called: %v", got, recording, called)
		}
	})
}

func TestObserveStopsAfterAPanic(t *testing.T) {
	defer func() {
		cause := recover()
		if cause == nil || trace.IsEnabled() {
			t.Errorf("panic: %v; still tracing: %v", cause, trace.IsEnabled())
		}
	}()
	new(Observer).Observe(func() { panic("in Build") })
}

func BenchmarkObserve(b *testing.B) {
	for b.Loop() {
		new(Observer).Observe(func() {})
	}
}
