// Package fileaccess tells how some code has used the file system, without its source.
//
// Go's execution trace has the stack of each system call, though no paths. The format of a trace changes between
// releases of Go. So [Observer.Observe], which must always work, only searches it for the names of functions.
package fileaccess

import (
	"bytes"
	"io"
	"runtime/trace"
	"slices"
	"time"
)

// Kind says how much a process has done. Each kind includes those before it.
type Kind int

const (
	None  Kind = iota
	Tests      // it has asked whether a file exists, or opened one with [os.OpenFile]
	Reads      // it has tried to read a file, or started a program
	Lists      // it has tried to list a directory
)

// patience is how long an observer waits for another trace to end, such as that of a concurrent call.
const patience = time.Second

// Observer records traces. The zero value is ready.
type Observer struct {
	blocked bool // it could not start a trace, so it does not wait again
}

// Observe calls a function, and returns what any goroutine has done meanwhile through package os. If another
// trace goes on for too long, or within a test of package synctest, it cannot tell, and returns [Lists].
func (o *Observer) Observe(fn func()) Kind {
	var buffer bytes.Buffer
	o.start(&buffer)
	if o.blocked {
		fn()
		return Lists
	}
	func() {
		defer trace.Stop()
		fn()
	}()
	return kindIn(buffer.Bytes())
}

func (o *Observer) start(w io.Writer) {
	if inSynctest() { // a trace would be a fatal error
		o.blocked = true
		return
	}
	end := time.Now().Add(patience)
	err := trace.Start(w)
	for err != nil && !o.blocked && time.Now().Before(end) {
		time.Sleep(5 * time.Millisecond)
		err = trace.Start(w)
	}
	o.blocked = err != nil
}

// inSynctest goes by the fake clock of package synctest, which has no monotonic reading.
func inSynctest() bool {
	now := time.Now()
	return now == now.Round(0)
}

func kindIn(recorded []byte) Kind {
	return kindBy(func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool {
			withLength := append([]byte{byte(len(name))}, name...)
			return bytes.Contains(recorded, withLength)
		})
	})
}

// kindBy takes a test for the functions that have been called.
func kindBy(hasAny func(functions ...string) bool) Kind {
	switch {
	case hasAny("os.ReadDir", "os.(*File).ReadDir", "os.(*File).Readdir", "os.(*File).Readdirnames",
		"io/fs.Glob", "io/fs.WalkDir", "path/filepath.Glob", "path/filepath.Walk", "path/filepath.WalkDir"):
		return Lists
	case hasAny("os.Open", "os.ReadFile", "os.(*File).ReadAt", "os.(*File).Seek", "os.(*Root).Open", "os.StartProcess"):
		return Reads
	case hasAny("os.Stat", "os.Lstat", "os.Readlink", "os.OpenFile", "os.(*Root).Stat", "os.(*Root).Lstat", "os.(*Root).OpenFile"):
		return Tests
	}
	return None
}
