package local_test

import (
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/runner/transport/transporttest"
)

func TestPrefixConformance(t *testing.T) {
	standIn(t, `[ "$INSIDE" = box ] || exit 1`) // sudo runs behind the prefix
	transporttest.Run(t, func(*testing.T) transporttest.Subject {
		return transporttest.Subject{
			Dialer:      local.Prefix(func(h inventory.Host) []string { return map[string][]string{"box": {"env", "INSIDE=box"}}[h.Name] }),
			Host:        inventory.Host{Name: "box", Connection: inventory.Connection{Become: inventory.Become{Enabled: true, User: "app"}}},
			Unreachable: &inventory.Host{Name: "without a prefix"},
			NoUploads:   true,
		}
	})
}
