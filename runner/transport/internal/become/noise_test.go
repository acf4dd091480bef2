package become

import (
	"io"
	"strings"
	"testing"
)

type discarding struct{ io.Writer }

func (discarding) Close() error { return nil }

// Endless output while hrun waits for sudo is mostly discarded.
func TestNoiseIsNotKept(t *testing.T) {
	noise := strings.Repeat("noise\n", 1<<20)
	s := &attempt{user: "root", password: "right", nonce: "N"}
	stdout := &markReader{from: strings.NewReader(noise), prefix: []byte(s.prefix())}
	end := &conversation{attempt: s, stdin: discarding{io.Discard}}
	end.run(stdout, newPump(strings.NewReader(noise)))
	if kept := max(len(stdout.held), len(end.said)); kept > 4*maxNoise {
		t.Errorf("%d bytes are kept", kept)
	}
}
