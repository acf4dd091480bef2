package readcount

import (
	"cmp"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"testing"
)

func TestMayRead(t *testing.T) {
	dir := t.TempDir()
	check := func(_ []byte, err error) {
		if err != nil {
			t.Error(err)
		}
	}
	check(nil, os.WriteFile(dir+"/empty", nil, 0o600))
	check(nil, os.WriteFile(dir+"/small", make([]byte, 2*wakeupSize), 0o600))
	read := func() { check(os.ReadFile(dir + "/small")) }
	for name, c := range map[string]struct {
		fn   func()
		want bool
	}{
		"nothing":             {func() {}, false},
		"garbage collection":  {runtime.GC, false},
		"a write":             {func() { check(nil, os.WriteFile(dir+"/log", []byte("line"), 0o600)) }, false},
		"as much as a wakeup": {read, true},
		"an empty file":       {func() { check(os.ReadFile(dir + "/empty")) }, false},
		"in a child":          {func() { check(nil, exec.Command("cat", dir+"/small").Run()) }, true},
		"beside a write of a wakeup's size": {func() {
			check(nil, os.WriteFile(dir+"/version", []byte("v1.2.30\n"), 0o600))
			check(os.ReadFile(dir + "/version"))
		}, true},
		"in a goroutine": {func() {
			var others sync.WaitGroup
			others.Go(read)
			others.Wait()
		}, true},
	} {
		always := true
		for range 10 { // the runtime reads its CPU limit now and then
			always = always && MayRead(c.fn)
		}
		if always != c.want {
			t.Errorf("%s: got %v", name, always)
		}
	}
}

func TestMayReadMore(t *testing.T) {
	path := t.TempDir() + "/file"
	err := os.WriteFile(path, []byte("12345"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	for known, want := range map[int64]bool{4: true, 5: false, 6: true} {
		always := true
		for range 10 {
			always = always && MayReadMore(func() int64 {
				_, _ = os.ReadFile(path) // the counts show a failure
				return known
			})
		}
		if always != want {
			t.Errorf("got %v for %d known bytes", always, known)
		}
	}
}

func TestMostWritten(t *testing.T) {
	const size = 1 << 16
	path := t.TempDir() + "/file"
	var err error
	own := MostWritten(func() { err = os.WriteFile(path, make([]byte, size), 0o600) })
	ofChild := MostWritten(func() { err = cmp.Or(err, exec.Command("dd", "if="+path, "of="+path+".copy").Run()) })
	idle := MostWritten(func() {})
	if err != nil || own < size || ofChild < size || idle >= size {
		t.Errorf("got %d, %d and %d bytes; error: %v", own, ofChild, idle, err)
	}
}
