package transport_test

import (
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

func TestSSHMayBeSpelledOut(t *testing.T) {
	kinds := transport.ByKind{inventory.SSH: local.Dialer{}}
	for kind, want := range map[inventory.Kind]bool{inventory.SSH: true, "ssh": true, "docker": false} {
		conn, err := kinds.Dial(t.Context(), inventory.Host{Name: "a", Connection: inventory.Connection{Kind: kind}})
		if err == nil {
			_ = conn.Close()
		}
		if got := err == nil; got != want {
			t.Errorf("kind %q: got error %v", kind, err)
		}
	}
}
