package pausedbuild

import (
	"runtime"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
)

// [Spec.Try] cannot find a read lock, which blocks the run once the program wants to write. Go does not tell
// who holds a lock, so the build is released if a call from hrun waits for any RWMutex of the program.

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
		case strings.HasPrefix(name, "sync.(*RWMutex)."):
			locks = true
		case program.IsOwn(name):
			return byProgram
		default:
			byProgram = locks
		}
	}
	return false
}
