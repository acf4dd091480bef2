package pausedbuild

import (
	"runtime"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
)

// A recipe may hold a mutex during Build that its reporter or one of its tasks also takes. Go does not tell who
// holds a mutex, so the build is released if a call from hrun waits for any of the program's own.

const sampleInterval = time.Second

func (b *Build) releaseIfBlocking() {
	for inARow := 0; inARow < 2; {
		select {
		case <-b.finishing:
			return
		case <-time.After(sampleInterval):
		}
		inARow++
		if !anyCallbackWaits() {
			inARow = 0
		}
	}
	b.Release()
}

func anyCallbackWaits() bool {
	records := make([]runtime.StackRecord, 2*runtime.NumGoroutine())
	n, complete := runtime.GoroutineProfile(records)
	if !complete {
		return false
	}
	for _, r := range records[:n] {
		if waitsForMutex(r.Stack()) {
			return true
		}
	}
	return false
}

func waitsForMutex(stack []uintptr) bool {
	locks, byProgram := false, false
	frames := runtime.CallersFrames(stack)
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		switch name := frame.Function; {
		case strings.HasPrefix(name, "sync.") && strings.HasSuffix(name, "Lock"):
			locks = true
		case program.IsOwn(name):
			return byProgram
		case strings.HasPrefix(name, "golang.org/x/crypto/"), strings.HasPrefix(name, "github.com/pkg/sftp"): // a slow connection
			return false
		default:
			byProgram = locks
		}
	}
	return false
}
