package become

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/transport"
)

// Endless output while hrun waits for sudo is mostly discarded.
func TestNoiseIsNotKept(t *testing.T) {
	noise := strings.Repeat("noise\n", 1<<20)
	s := &attempt{user: "root", password: "right", nonce: "N"}
	end := s.converse(&transport.Shell{Stdout: strings.NewReader(noise), Stderr: strings.NewReader(noise)})
	end.await(t.Context())
	if kept := max(len(end.stdout.held), len(end.said)); kept > 4*maxNoise {
		t.Errorf("%d bytes are kept", kept)
	}
}
