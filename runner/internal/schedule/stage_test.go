package schedule

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
)

func atATime(n int) recipes.Batches { return recipes.Batches{recipes.Hosts(n)} }

func TestStagesRunInOrderAndTheirHostsTogether(t *testing.T) {
	rule(t, "a stage waits for all hosts of the one before", func(r *trial) {
		r.stage("x", "ab")
		r.stage("y", "bc")
		r.want("a:x b:x | b:y c:y", "")
	})
	rule(t, "forks limit the hosts at work", func(r *trial) {
		r.config.Forks = 2
		r.stage("x", "cba")
		r.want("b:x c:x | a:x", "")
	})
	rule(t, "a stage connects as it says", func(r *trial) {
		r.stage("x", "a")
		r.stageOf("y", "a", func(h *recipes.Host) {
			h.Become()
			h.Do(task{"y"})
		})
		r.run()
		r.equal("become", r.hosts["a"].login.Become.Enabled, true)
	})
	rule(t, "a host that has failed in an earlier stage is not queried", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "ab")
		query := func(answers []recipes.Answer) (recipes.Resolved, error) {
			r.equal("hosts without an answer", []bool{answers[0].Err != nil, answers[1].Err != nil}, []bool{true, false})
			return recipes.Resolved{Task: task{"y"}}, nil
		}
		r.stageOf("y", "c", func(h *recipes.Host) {
			h.Do(recipes.Deferred{Name: "y", From: named("ab"), Source: "query", Make: query})
		})
		r.want("a:x b:x | c:y", "a failed")
	})
	rule(t, "work that the engine has overlooked counts as a failure", func(r *trial) {
		r.on("a", after("x", func() {
			h := r.Fleet.Lookup("a")
			r.last.segments[0].parts[h] = h.Add("x", 0, program.Part{Work: []*program.Step{{Task: task{"overlooked"}}}}, true)
		}))
		r.stage("x", "a").MaxFail = recipes.Hosts(0)
		r.stage("y", "b")
		r.want("a:x", "a failed, b stopped in y")
	})
	rule(t, "a check changes and locks nothing", func(r *trial) {
		r.config.Check = true
		r.stage("x", "ab")
		r.wantDetails("", "")
		r.wantReported(report.Planned, "a:x b:x")
	})
	rule(t, "a canceled run skips the rest, and blames no other host", func(r *trial) {
		r.on("a", fails("x"), after("x", r.cancel))
		r.stage("x", "ab").Serial = atATime(1)
		r.stage("y", "c")
		r.want("a:x", "a failed")
		r.wantReported(report.Skipped, "b:x c:y")
	})
}

func TestBatchesRunOneAfterAnother(t *testing.T) {
	rule(t, "the last size repeats", func(r *trial) {
		r.stage("x", "abcdef").Serial = recipes.Batches{recipes.Hosts(1), recipes.Hosts(2)}
		r.want("a:x | b:x c:x | d:x e:x | f:x", "")
	})
	rule(t, "a percentage is of all hosts within the limit", func(r *trial) {
		r.config.Limit = func(host string) bool { return host > "b" }
		r.stage("x", "abcdef").Serial = recipes.Batches{recipes.Percent(50)}
		r.want("c:x d:x | e:x f:x", "")
	})
	rule(t, "the run's size is for stages without one", func(r *trial) {
		r.Serial = atATime(1)
		r.stage("x", "ab")
		r.stage("y", "ab").Serial = atATime(2)
		r.want("a:x | b:x | a:y b:y", "")
	})
}

func TestStageThatRunsOnceTakesItsFirstHealthyHost(t *testing.T) {
	rule(t, "the others stand by", func(r *trial) {
		r.stage("x", "ba").Once = true
		r.stage("empty", "").Once = true
		r.wantDetails("b:lock | b:x | b:unlock", "")
		r.wantReported(report.Skipped, "")
	})
	rule(t, "a failed host is passed over", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "a")
		r.stage("y", "abc").Once = true
		r.want("a:x | b:y", "a failed")
	})
	rule(t, "the next takes over from an unreachable one, whatever the batches", func(r *trial) {
		r.Serial = atATime(1)
		r.on("ab", down)
		x := r.stage("x", "abcd")
		x.Once, x.Serial = true, atATime(1)
		r.want("c:x", "a unreachable, b unreachable")
	})
	rule(t, "work that has begun is not repeated", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "ab").Once = true
		r.want("a:x", "a failed")
	})
	rule(t, "without a healthy host, the first reports it as skipped", func(r *trial) {
		r.on("ab", down)
		r.stage("x", "ab").Once = true
		r.want("", "a unreachable, b unreachable")
		r.wantReported(report.Skipped, "a:x")
	})
}

// In a read-only stage, a task that is not in sync is a finding.
func TestReadOnlyStagesCollectAllFindings(t *testing.T) {
	inspect := func(r *trial, name, hosts string) { r.stage(name, hosts).SetReadOnly(true) }
	rule(t, "they take no lock", func(r *trial) {
		r.on("b", hasDone("x"))
		inspect(r, "x", "ab")
		r.wantDetails("", "a failed")
	})
	rule(t, "a finding fails its host at the next stage that changes something", func(r *trial) {
		r.Serial = atATime(1)
		r.on("b", hasDone("x"))
		inspect(r, "x", "ab")
		inspect(r, "y", "a")
		r.play.Stages[0].Serial = atATime(1)
		r.stage("z", "ab")
		r.want("b:z", "a failed")
		r.wantReported(report.Failed, "a:x a:y")
	})
	rule(t, "too many findings stop the run only at that stage", func(r *trial) {
		r.MaxFail, r.config.Forks = recipes.Hosts(0), 1
		r.on("c", hasDone("y"))
		inspect(r, "x", "ab")
		inspect(r, "y", "c")
		r.stage("z", "c")
		r.want("", "a failed, b failed, c stopped in z")
		r.wantReported(report.OK, "c:y")
	})
	rule(t, "they do not run once the run has stopped", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "a").Required = true
		inspect(r, "y", "b")
		r.want("a:x", "a failed, b stopped in y")
	})
	rule(t, "they ignore the steps around a rolling update", func(r *trial) {
		r.rolling("a", drained()).SetReadOnly(true)
		r.want("", "a failed")
		r.wantReported(report.Failed, "a:update")
	})
}
