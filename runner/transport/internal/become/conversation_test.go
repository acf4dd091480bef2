package become

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/runner/transport"
)

func TestErrorOutputThatOvertakesTheMarkIsKept(t *testing.T) {
	const size = 10 * maxNoise
	for delay, whole := range map[time.Duration]bool{time.Millisecond: true, time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			s := &attempt{}
			mark := readerFunc(func(p []byte) (int, error) {
				time.Sleep(delay)
				return copy(p, s.prefix()+string(ready)+"\n"), io.EOF
			})
			talk := s.converse(&transport.Shell{Stdout: mark, Stderr: strings.NewReader(strings.Repeat("e", size))})
			talk.await(t.Context())
			rest, err := io.ReadAll(talk.stderr)
			if got := len(talk.said) + len(rest); err != nil || (got == size) != whole {
				t.Errorf("with the mark after %v: %d of %d bytes, and the error %v", delay, got, size, err)
			}
		})
	}
}
