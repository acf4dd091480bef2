// Package fileaccess tells how some code has used the file system, without its source.
//
// Go's execution trace has the stack of each system call, though no paths. The format of a trace changes between
// releases of Go, so this package only searches it for the names of functions.
package fileaccess

import (
	"bytes"
	"runtime/trace"
	"slices"
)

// Kind says how much a process has done. Each kind includes those before it.
type Kind int

const (
	None  Kind = iota
	Reads      // it has tried to read a file, or started a program
	Lists      // it has tried to list a directory
)

// Observe calls a function, and returns what any goroutine has done meanwhile through package os. [os.OpenFile] does not
// count. It returns [None] if another trace is being recorded.
func Observe(fn func()) Kind {
	recorded := record(fn)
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
	}
	return None
}

// record returns the trace of a call, or nil.
func record(fn func()) []byte {
	var recorded bytes.Buffer
	err := trace.Start(&recorded)
	if err != nil {
		fn()
		return nil
	}
	func() {
		defer trace.Stop()
		fn()
	}()
	return recorded.Bytes()
}
