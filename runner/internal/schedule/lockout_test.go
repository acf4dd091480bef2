package schedule

import (
	"context"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// Armed and Disarm stand in for those of the fleet: each change arms its host.
func (r *trial) Armed(h *converge.Host) bool { return r.hosts[h.Name].armed }

func (r *trial) Disarm(_ context.Context, h *converge.Host, _ string) (kept bool) {
	r.hosts[h.Name].armed = false
	return r.hosts[h.Name].work("login") == nil
}

func TestArmedHostGetsItsNewLoginOnceNothingMoreIsDue(t *testing.T) {
	armed := func(name string, test func(*trial)) {
		rule(t, name, func(r *trial) {
			r.undo = r
			test(r)
		})
	}
	armed("after its last stage, while it is still locked", func(r *trial) {
		r.on("c", hasDone("y"))
		r.stage("x", "ab")
		r.stage("y", "bc")
		r.wantDetails("a:lock b:lock c:lock | a:x b:x | a:login | a:unlock | b:y | b:login", "")
	})
	armed("once it has failed", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "ab")
		r.stage("y", "ab")
		r.want("a:x b:x | a:login | b:y | b:login", "a failed")
	})
	armed("after its batch, and again after a later change", func(r *trial) {
		r.stage("x", "ab").Serial = atATime(1)
		r.stage("y", "ab")
		r.want("a:x | a:login | b:x | b:login | a:y b:y | a:login b:login", "")
	})
	armed("after its turn in a rolling update, which a lockout stops", func(r *trial) {
		r.on("b", fails("login"))
		r.rolling("abc", recipes.Rolling{MaxFail: recipes.Percent(100)})
		r.want("a:update | a:login | b:update | b:login", "c stopped in update")
	})
	armed("at the end, if its later stage never runs", func(r *trial) {
		r.Finish(r.ctx)
		r.stage("x", "a")
		r.run(r.stage("y", "a"))
		r.equal("before", r.timeline(false), "a:x")
		r.Finish(r.ctx)
		r.equal("after", r.timeline(false), "a:x | a:login")
	})
}
