//go:build lab

package hapx_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// BenchmarkLabUp measures the time until a new lab's VIP answers, with the image and packages cached,
// and hrun's share of it.
func BenchmarkLabUp(b *testing.B) {
	l := labtest.Prepare(b, "../../examples/hapx.yaml")
	var took, own time.Duration
	for range b.N {
		l.Apply(b, "vm/down", "--yes")
		began := time.Now()
		up := l.Command(b.Context(), "apply", "vm", "busybox", "hapx")
		if out, err := up.CombinedOutput(); err != nil {
			b.Fatalf("%v\n%s", err, out)
		}
		answers(b, l)
		took += time.Since(began)
		own += up.ProcessState.UserTime() + up.ProcessState.SystemTime()
	}
	mean := func(d time.Duration) time.Duration { return d / time.Duration(b.N) }
	b.ReportMetric(mean(took).Seconds(), "s")
	b.ReportMetric(mean(own).Seconds(), "s-own")
	b.ReportMetric(0, "ns/op")
}
