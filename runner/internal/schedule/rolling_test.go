package schedule

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// rolling adds a stage whose task, "update", is a rolling update.
func (r *trial) rolling(hosts string, update recipes.Rolling) *recipes.Stage {
	update.Name, update.Rank = "service", "rank"
	return r.stageOf("update", hosts, func(h *recipes.Host) {
		h.RollingUpdate(&update)
		h.Do(task{"update"})
	})
}

func gated() recipes.Rolling { return recipes.Rolling{Gate: []tasks.Task{task{"gate"}}} }

func drained() recipes.Rolling {
	return recipes.Rolling{Before: []tasks.Task{task{"drain"}}, After: []tasks.Task{task{"undrain"}}, Gate: gated().Gate}
}

// interrupted is for a host whose update an earlier run has begun.
func interrupted(h *fakeHost) { h.notify(program.UpdateMarker("service")) }

func TestRollingUpdateTakesHostsInTurn(t *testing.T) {
	rule(t, "one at a time, and only those that differ", func(r *trial) {
		r.on("b", hasDone("update"))
		r.rolling("abc", drained())
		r.want("a:drain | a:update | a:undrain | a:gate | c:drain | c:update | c:undrain | c:gate", "")
	})
	rule(t, "by rank and then in order, whatever the run's batches", func(r *trial) {
		r.Serial = atATime(1)
		r.on("a", ranks("5"))
		r.rolling("acb", recipes.Rolling{})
		r.want("c:update | b:update | a:update", "")
	})
	rule(t, "a percentage includes the hosts that are up to date", func(r *trial) {
		r.on("a", hasDone("update"))
		r.rolling("abcd", recipes.Rolling{Serial: recipes.Batches{recipes.Percent(50)}})
		r.want("b:update c:update | d:update", "")
	})
	rule(t, "a rolling handler follows the tasks of all hosts, in the batches of the first that has it", func(r *trial) {
		r.stageOf("x", "abcd", func(h *recipes.Host) {
			var notify []*recipes.Handler
			if size := map[string]int{"b": 2, "c": 1, "d": 1}[h.Name]; size > 0 {
				restart := h.Handler("restart", action("restart"))
				restart.Rolling = &recipes.Rolling{Name: "service", Serial: atATime(size), Gate: gated().Gate}
				notify = append(notify, restart)
			}
			h.DoThen(task{"x"}, notify...)
		})
		r.want("a:x b:x c:x d:x | b:gate c:gate | d:gate", "")
	})
	rule(t, "interrupted updates go first, starting with those whose work is done", func(r *trial) {
		r.on("b", interrupted, ranks("1"))
		r.on("c", interrupted, ranks("2"), hasDone("update"))
		r.rolling("abc", gated())
		r.want("c:gate | b:update | b:gate | a:update | a:gate", "")
	})
	rule(t, "no other host shares a batch with an interrupted one, and the sizes start again", func(r *trial) {
		r.on("ab", interrupted)
		r.rolling("abcde", recipes.Rolling{Serial: recipes.Batches{recipes.Hosts(1), recipes.Hosts(3)}, Gate: gated().Gate})
		r.want("a:update | a:gate | b:update | b:gate | c:update | c:gate | d:update e:update | d:gate e:gate", "")
	})
	rule(t, "an update of all hosts at once stays so after an interruption", func(r *trial) {
		r.on("b", interrupted)
		r.rolling("ab", recipes.Rolling{Serial: recipes.Batches{recipes.Percent(100)}, Gate: gated().Gate})
		r.want("a:update b:update | a:gate b:gate", "")
	})
	rule(t, "idle hosts go first, all at once and without a gate", func(r *trial) {
		r.config.Forks = 1
		r.on("bc", ranks("free"))
		r.rolling("abc", gated())
		r.want("b:update c:update | a:update | a:gate", "")
		r.wantReported(report.OK, "a:turn at service b:turn at service c:turn at service")
	})
	rule(t, "idle hosts that were interrupted pass their gates one by one", func(r *trial) {
		r.on("ab", ranks("free"), interrupted)
		r.rolling("ab", gated())
		r.want("a:update b:update | a:gate | b:gate", "")
	})
	rule(t, "a check waits for no gate", func(r *trial) {
		r.config.Check = true
		r.rolling("ab", drained())
		r.want("", "")
		r.wantReported(report.Waiting, "a:undrain b:undrain")
	})
}

func TestRollingUpdateStopsWhenTooManyHostsAreBroken(t *testing.T) {
	rule(t, "one is too many by default", func(r *trial) {
		r.on("a", fails("gate"))
		r.rolling("ab", gated())
		r.want("a:update | a:gate", "a failed, b stopped in update")
	})
	rule(t, "the update may allow more", func(r *trial) {
		r.on("ab", fails("update"))
		r.rolling("abcd", recipes.Rolling{MaxFail: recipes.Percent(25)})
		r.want("a:update | b:update", "a failed, b failed, c stopped in update, d stopped in update")
	})
	for _, rank := range []string{"0", "free"} {
		rule(t, "the last host stops later stages, with rank "+rank, func(r *trial) {
			r.on("a", fails("update"), ranks(rank))
			r.rolling("a", gated())
			r.stage("y", "b")
			r.want("a:update", "a failed, b stopped in y")
		})
	}
	rule(t, "failures of earlier stages count, also in another batch", func(r *trial) {
		r.on("b", fails("x"))
		r.stage("x", "b")
		r.rolling("ab", gated()).Serial = atATime(1)
		r.want("b:x", "a stopped in update, b failed")
	})
	rule(t, "but not those of a standby", func(r *trial) {
		r.on("b", fails("x"))
		r.stage("x", "b")
		r.rolling("ab", gated()).Once = true
		r.want("b:x | a:update | a:gate", "b failed")
	})
	rule(t, "nor a host that may be down", func(r *trial) {
		r.on("a", down)
		r.rolling("ab", gated()).Unreachable = recipes.SkipUnreachable()
		r.want("b:update | b:gate", "a unreachable")
	})
	rule(t, "an update without work stops nothing", func(r *trial) {
		r.on("a", down)
		r.on("b", hasDone("update"))
		r.rolling("ab", gated())
		r.stage("y", "b")
		r.want("b:y", "a unreachable")
	})
	rule(t, "a drained host whose work is done goes back into service", func(r *trial) {
		r.on("a", down)
		r.on("b", interrupted, hasDone("update"))
		r.rolling("ab", drained())
		r.want("b:undrain", "a unreachable, b stopped in update")
	})
	rule(t, "the stage's limit also holds back idle hosts", func(r *trial) {
		r.on("a", down)
		r.on("b", ranks("free"))
		r.rolling("ab", gated()).MaxFail = recipes.Hosts(0)
		r.want("", "a unreachable, b stopped in update")
	})
}
