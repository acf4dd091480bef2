// Package fileaccess tells how some code has used the file system, without its source.
//
// Go's execution trace has the stack of each system call, though no paths. The format of a trace changes between
// releases of Go, so this package only searches it for the names of functions.
package fileaccess

import (
	"bytes"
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

// patience is how long Observe waits for another trace to end, such as that of a concurrent call.
const patience = time.Second

// Observe calls a function, and returns what any goroutine has done meanwhile through package os. If another
// trace goes on for too long, it cannot tell, and returns [Lists].
func Observe(fn func()) Kind {
	recorded, traced := record(fn)
	if !traced {
		return Lists
	}
	hasAny := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool {
			withLength := append([]byte{byte(len(name))}, name...)
			return bytes.Contains(recorded, withLength)
		})
	}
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

// record calls a function, even if it cannot start a trace.
func record(fn func()) (recorded []byte, traced bool) {
	var buffer bytes.Buffer
	end := time.Now().Add(patience)
	err := trace.Start(&buffer)
	for err != nil && time.Now().Before(end) {
		time.Sleep(5 * time.Millisecond)
		err = trace.Start(&buffer)
	}
	if err != nil {
		fn()
		return nil, false
	}
	func() {
		defer trace.Stop()
		fn()
	}()
	return buffer.Bytes(), true
}
