package wire_test

import (
	"os"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// The runner times a task from its start to its result. So a path that hangs must do
// so after its own task has started, and after no other.
func TestAHungPathHangsTheProbeOfItsTask(t *testing.T) {
	t.Parallel()
	const hung = 2
	var waiting sync.WaitGroup // the shells wait at the same time, however few cores there are
	defer waiting.Wait()
	for _, sys := range systems() {
		all := filesInSync(t, 5)
		// A write lease blocks everyone else's open(2).
		lease, err := os.Open(all[hung].(file.Content).Path)
		must(t, err)
		_, err = unix.FcntlInt(lease.Fd(), unix.F_SETLEASE, unix.F_WRLCK)
		must(t, err)
		s := sys.open(t, t.TempDir())
		s.Started = func(_ wire.Kind, task int) {
			if task == hung {
				_ = lease.Close()
			}
		}
		waiting.Go(func() {
			results := 0
			err := s.Do(observe(&wire.Batch{}, all, tellingProbe), func(r wire.Result) {
				results++
				if change, err := all[r.Task].Plan(r.Stdout); err != nil || !change.Empty() || r.Task == hung && r.Stderr != ran {
					t.Errorf("%s: %+v, %v", sys, r, err)
				}
			})
			if err != nil || results != len(all) {
				t.Errorf("%s: %d results, %v", sys, results, err)
			}
			// The abandoned questions go on now, and must not disturb the session.
			if err := s.Do(observation(all, tasks.Task.Probe), func(wire.Result) {}); err != nil {
				t.Errorf("%s: %v", sys, err)
			}
		})
	}
}
