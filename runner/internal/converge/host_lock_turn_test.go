package converge

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
)

func TestWaitForTheControlNodeHasALimit(t *testing.T) {
	localhost := inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	for given, want := range map[time.Duration]time.Duration{
		0: time.Hour, 10 * time.Minute: time.Hour, time.Minute: time.Minute, 5 * time.Hour: 5 * time.Hour,
	} {
		l := Lock{host: &Host{inventory: localhost, fleet: &Fleet{cfg: Config{LockWait: given}}}}
		if got := l.patience(); got != want {
			t.Errorf("with LockWait %s, it is %s", given, got)
		}
	}
}
