package schedule

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestRunStopsOnceMoreHostsFailThanAllowed(t *testing.T) {
	const goesOn, stops = "a:x b:x c:x d:x | c:y", "a:x b:x c:x d:x"
	for name, c := range map[string]struct {
		ofRun, ofStage recipes.Size
		want           string
	}{
		"no limit":               {want: goesOn},
		"at the limit":           {ofStage: recipes.Hosts(2), want: goesOn},
		"above the limit":        {ofStage: recipes.Hosts(1), want: stops},
		"at the percentage":      {ofStage: recipes.Percent(50), want: goesOn},
		"above the percentage":   {ofStage: recipes.Percent(49), want: stops},
		"the limit of the run":   {ofRun: recipes.Hosts(1), want: stops},
		"the stage overrides it": {ofRun: recipes.Hosts(0), ofStage: recipes.Hosts(2), want: goesOn},
	} {
		rule(t, name, func(r *trial) {
			r.MaxFail = c.ofRun
			r.on("ab", fails("x"))
			r.stage("x", "abcd").MaxFail = c.ofStage
			r.stage("y", "abc")
			r.run()
			r.equal("timeline", r.timeline(false), c.want)
		})
	}
	rule(t, "batches allow no failure by default", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "abc").Serial = atATime(2)
		r.stageOf("no work", "d", func(*recipes.Host) {})
		r.stage("y", "ab")
		r.want("a:x b:x", "a failed, b stopped in y, c stopped in x")
		r.wantReported(report.Skipped, "a:y b:y c:x")
	})
	rule(t, "failures add up over the batches", func(r *trial) {
		r.Serial, r.MaxFail = atATime(1), recipes.Hosts(1)
		r.on("ac", fails("x"))
		r.stage("x", "abcd")
		r.want("a:x | b:x | c:x", "a failed, c failed, d stopped in x")
	})
	rule(t, "a host that waits for a fork does not start", func(r *trial) {
		r.config.Forks, r.MaxFail = 1, recipes.Hosts(0)
		r.on("a", fails("x"))
		r.stage("x", "ab")
		r.want("a:x", "a failed, b stopped in x")
	})
}

func TestBarrierCountsTheHostsThatAreAboutToFail(t *testing.T) {
	for limit, want := range map[recipes.Size]string{{}: "a failed", recipes.Hosts(1): "a failed", recipes.Hosts(0): "a failed, b stopped in x"} {
		rule(t, "limit "+limit.String(), func(r *trial) {
			r.MaxFail = limit
			r.on("a", fails("x"))
			r.stageOf("x", "ab", func(h *recipes.Host) {
				h.Try(func(h *recipes.Host) error {
					h.Do(task{"x"})
					h.Barrier("prepared")
					h.Do(task{"y"})
					return nil
				}).Always(func(h *recipes.Host) error {
					h.Barrier("finished")
					h.Do(task{"clean"})
					return nil
				})
			})
			r.run()
			r.equal("outcomes", r.outcomes(), want)
		})
	}
}

func TestUnreachableHostCountsAsAFailureUnlessTheStageAllowsIt(t *testing.T) {
	for name, c := range map[string]struct {
		policy             recipes.Unreachable
		trouble            func(*fakeHost)
		timeline, outcomes string
	}{
		"by default":                 {recipes.Unreachable{}, down, "", "a unreachable, b stopped in x"},
		"passed over":                {recipes.PassUnreachable(), down, "b:x", "a unreachable"},
		"skipped":                    {recipes.SkipUnreachable(), down, "b:x", "a unreachable"},
		"a failed task still counts": {recipes.PassUnreachable(), fails("x"), "a:x", "a failed, b stopped in x"},
	} {
		rule(t, name, func(r *trial) {
			r.Serial = atATime(1)
			r.on("a", c.trouble)
			r.stage("x", "ab").Unreachable = c.policy
			r.want(c.timeline, c.outcomes)
		})
	}
}

func TestFailureCountsInOneStageOnly(t *testing.T) {
	failEarly := func(r *trial) { r.fleet().Host(named("a")[0]).Fail(r.ctx, "", errors.New("no facts")) }
	rule(t, "one from before the stages counts in the host's first", func(r *trial) {
		r.MaxFail = recipes.Hosts(0)
		failEarly(r)
		r.stage("x", "b")
		r.stage("y", "ab")
		r.wantDetails("b:lock | b:x", "a failed, b stopped in y")
	})
	rule(t, "and not in its second", func(r *trial) {
		failEarly(r)
		r.stage("x", "ab")
		r.stage("y", "ab").MaxFail = recipes.Hosts(0)
		r.want("b:x | b:y", "a failed")
	})
	rule(t, "nor again in stages that are built later", func(r *trial) {
		r.on("a", fails("x"))
		r.stage("x", "ab")
		r.run()
		r.stage("y", "ab").MaxFail = recipes.Hosts(0)
		r.want("a:x b:x | b:y", "a failed")
	})
}

func TestRequiredStageStopsTheRunIfItFailsOnAllHostsWithWork(t *testing.T) {
	for working, want := range map[string]string{"a": "a failed, c stopped in y", "ab": "a failed", "": ""} {
		rule(t, "work on "+working, func(r *trial) {
			r.on("a", fails("x"))
			r.stageOf("x", "ab", func(h *recipes.Host) {
				if strings.Contains(working, h.Name) {
					h.Do(task{"x"})
				}
			}).Required = true
			r.stage("y", "c")
			r.run()
			r.equal("outcomes", r.outcomes(), want)
		})
	}
}

func TestRunWarnsIfItBuildsOnAStageThatFailedEverywhere(t *testing.T) {
	rule(t, "once, at the next stage that may change a host", func(r *trial) {
		r.on("a", fails("x"))
		r.on("b", hasDone("inspect"))
		r.stage("x", "a")
		r.stage("same host", "a")
		r.stageOf("no work", "b", func(*recipes.Host) {})
		r.stage("inspect", "b").SetReadOnly(true)
		r.stage("y", "b")
		r.stage("z", "b")
		r.want("a:x | b:y | b:z", "a failed")
		r.wantWarnings("stage x failed on all its hosts, but the run goes on with stage y")
	})
	for name, stages := range map[string]func(*trial){
		"not if a host has succeeded": func(r *trial) { r.stage("x", "ab") },
		"not if a limit allows it":    func(r *trial) { r.stage("x", "a").MaxFail = recipes.Hosts(1) },
		"not if the run has stopped":  func(r *trial) { r.stage("x", "a"); r.stage("required", "a").Required = true },
		"not if it is canceled":       func(r *trial) { r.stage("x", "a"); r.on("a", after("x", r.cancel)) },
	} {
		rule(t, name, func(r *trial) {
			r.on("a", fails("x"))
			stages(r)
			r.stage("y", "b")
			r.run()
			r.wantWarnings()
		})
	}
}
