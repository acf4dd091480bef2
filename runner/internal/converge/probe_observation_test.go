package converge

import (
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

func TestWhatInvalidatesAnObservation(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		then  func(own, other *observations, it *item)
		valid bool
	}{
		"nothing":                         {func(_, _ *observations, _ *item) {}, true},
		"a change of the host":            {func(own, _ *observations, _ *item) { own.touch() }, false},
		"a change of a host beside it":    {func(_, other *observations, _ *item) { other.touch() }, true},
		"that change, in the next stage":  {func(own, other *observations, _ *item) { other.touch(); own.resume(own.now()) }, false},
		"a new stage without a change":    {func(own, _ *observations, _ *item) { own.resume(own.now()) }, true},
		"a change that it has delegated":  {func(own, other *observations, _ *item) { other.touch(); own.include(other) }, false},
		"a delegated task that is fine":   {func(own, other *observations, _ *item) { own.include(other) }, true},
		"releasing the lock":              {func(own, _ *observations, it *item) { own.reset([]*item{it}) }, false},
		"a timeout that the work needs":   {func(own, _ *observations, it *item) { timeOut(own, it); own.settleTimeout(it, true) }, true},
		"a timeout of a probe sent early": {func(own, _ *observations, it *item) { timeOut(own, it); own.settleTimeout(it, false) }, false},
	} {
		var clock, expired atomic.Int64
		own, other, it := &observations{clock: &clock, expired: &expired}, &observations{clock: &clock, expired: &expired}, &item{host: &Host{}}
		own.record(it, session.Result{}, own.now())
		c.then(own, other, it)
		if own.valid(it) != c.valid {
			t.Errorf("after %s: valid is %t", name, !c.valid)
		}
	}
}

func timeOut(o *observations, it *item) {
	o.record(it, session.Result{Err: &fault.TimeoutError{}}, o.now())
	o.touch()
}
