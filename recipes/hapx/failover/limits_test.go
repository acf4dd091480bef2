package failover

import (
	"testing"
	"time"
)

func TestDefaultLimitsAllowForDelays(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		nodes                        int
		arbiter                      string
		grace, given, standby, crash time.Duration
	}{
		{2, "", 0, 0, 5 * s, 12 * s},
		{3, "", 0, 0, 7 * s, 14 * s},
		{2, "witness", 0, 0, 7 * s, 17 * s},
		{3, "", -s, 0, 5 * s, 12 * s},
		{3, "", 4 * s, 5 * s, 5 * s, 16 * s},
	} {
		var r Recipe
		r.Arbiter, r.Pacemaker.Grace, r.Failover.Standby = c.arbiter, c.grace, c.given
		if got := r.limits(c.nodes); got.Standby != c.standby || got.Crash != c.crash {
			t.Errorf("%+v: standby %v, crash %v", c, got.Standby, got.Crash)
		}
	}
}
