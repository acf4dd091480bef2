package logcmd

import (
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
)

// An interrupted command may have run without leaving a result.
func TestInterruptedRunMayHaveChanged(t *testing.T) {
	for _, c := range []struct{ interrupted, check, want bool }{{true, false, true}, {true, true, false}, {false, false, false}} {
		run := &record.Run{Head: record.Head{Check: c.check}, Ending: record.Ending{Interrupted: c.interrupted}, State: record.Ended}
		if got := run.MayHaveChanged(); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
