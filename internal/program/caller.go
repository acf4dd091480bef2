package program

import (
	"math"
	"path"
	"reflect"
	"runtime"
	"strconv"
	"strings"
)

// Caller is the place in a Go recipe that has added a step. Every step of every host has
// one, so it is only a program counter, relative to [anchor] to fit into a struct's padding.
// The zero value is an unknown place.
type Caller int32

func anchor() uintptr { return reflect.ValueOf(Caller.String).Pointer() }

// CallSite returns where the function that calls it was called from.
func CallSite() Caller {
	var pc [1]uintptr
	if runtime.Callers(3, pc[:]) == 0 {
		return 0
	}
	return callerAt(pc[0])
}

// UserSite returns the innermost call on the stack that is not hrun's own.
func UserSite() Caller {
	var stack [32]uintptr
	for _, pc := range stack[:runtime.Callers(2, stack[:])] {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		if !IsOwn(frame.Function) && !isStandard(frame.Function) {
			return callerAt(pc)
		}
	}
	return 0
}

// UserStack returns the innermost calls of the running build that are not hrun's own, followed by zeros.
func UserStack() (calls [16]Caller) {
	var stack [64]uintptr
	n := 0
	for _, pc := range stack[:runtime.Callers(2, stack[:])] {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		startsVariant := strings.HasSuffix(frame.Function, "/recipes.builds.build") // another may have paused around it
		if n == len(calls) || startsVariant || strings.HasSuffix(frame.Function, "/recipes.(*Play).build") {
			break
		}
		if !IsOwn(frame.Function) && !isStandard(frame.Function) {
			calls[n] = callerAt(pc)
			n++
		}
	}
	return calls
}

func callerAt(pc uintptr) Caller {
	offset := int64(pc) - int64(anchor())
	if offset < math.MinInt32 || offset > math.MaxInt32 { // in a plugin
		return 0
	}
	return Caller(offset)
}

// String returns "FILE:LINE", or "" if the place is unknown.
func (c Caller) String() string {
	if c == 0 {
		return ""
	}
	file, line := c.Position()
	return file + ":" + strconv.Itoa(line)
}

// Position returns the parts of [Caller.String].
func (c Caller) Position() (file string, line int) {
	frame := c.frame()
	return frame.File, frame.Line
}

func (c Caller) frame() runtime.Frame {
	frame, _ := runtime.CallersFrames([]uintptr{uintptr(int64(anchor()) + int64(c))}).Next()
	return frame
}

// InHrun reports whether the place is in a built-in recipe, or unknown.
func (c Caller) InHrun() bool { return c == 0 || IsOwn(c.frame().Function) }

// Package returns the import path of the place's package, or "" if that is unknown.
func (c Caller) Package() string {
	if c == 0 {
		return ""
	}
	return packageOf(c.frame().Function)
}

func packageOf(function string) string {
	dir, function := path.Split(function)
	name, _, _ := strings.Cut(function, ".")
	return dir + name
}

// IsForeignMethod reports whether a function is a method value from another package than the place.
func (c Caller) IsForeignMethod(function any) bool {
	name := runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name()
	return strings.HasSuffix(name, "-fm") && packageOf(name) != c.Package()
}

// Function returns the full name of the place's function, or of the one around a function literal.
func (c Caller) Function() string {
	dir, function := path.Split(c.frame().Function)
	name, _, _ := strings.Cut(function, ".func")
	return dir + name
}

// Short is like [Caller.String], with only the last directory of the file.
func (c Caller) Short() string {
	dir, file := path.Split(c.String())
	if dir == "" {
		return file
	}
	return path.Join(path.Base(dir), file)
}

// MustError is the value of the panic by which recipes.Must ends a recipe's code.
type MustError struct {
	Caller Caller
	Err    error
}

func (e *MustError) Error() string { return e.Caller.Short() + ": " + e.Err.Error() }
func (e *MustError) Unwrap() error { return e.Err }

// PlacedError is an error in the work that a recipe has added at some place. Its text is
// that of Err.
type PlacedError struct {
	Caller Caller
	Err    error
}

func (e *PlacedError) Error() string { return e.Err.Error() }
func (e *PlacedError) Unwrap() error { return e.Err }

// HostWorkError is an error in the work that a recipe has given a host.
type HostWorkError struct {
	Stage, Host string
	Err         error
}

func (e *HostWorkError) Error() string {
	return "stage " + e.Stage + ": host " + e.Host + ": " + e.Err.Error()
}

func (e *HostWorkError) Unwrap() error { return e.Err }
