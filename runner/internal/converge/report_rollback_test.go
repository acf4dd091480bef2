package converge_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestTheOutcomeOfARollback(t *testing.T) {
	try := func(rollback ...*program.Step) *program.Step {
		return block(program.Block{Body: steps{differs("a")}, Rescue: rollback})
	}
	ignored := func(s *program.Step) { s.IgnoreFailure = true }
	var all []scenario
	add := func(rule string, work *program.Step, want report.Rollback, results string) {
		all = append(all, scenario{
			rule: rule, work: steps{work}, results: "a failed" + results, err: "web1: main: a: ...",
			on:    incidents{"apply a": {fails}},
			shows: fields{"web1.Rollback": want},
		})
	}
	addFailing := func(rule string, work *program.Step, want report.Rollback, results string) {
		add(rule, work, want, results)
		all[len(all)-1].on["apply bad"] = all[0].on["apply a"]
	}
	add("no rollback", try(), "", "")
	add("nothing to take back", try(inSync("r"), inSync("up", waits)), "", ", r ok, up ok")
	add("no health check", try(differs("r")), report.RollbackDone, ", r changed")
	add("healthy at once", try(differs("r"), inSync("up", waits)), report.RollbackHealthy, ", r changed, up ok")
	add("healthy after a while", try(differs("r"), differs("up", waits)), report.RollbackHealthy, ", r changed, up ok")
	add("a change after the check", try(inSync("up", waits), differs("r")), report.RollbackDone, ", up ok, r changed")
	add("a restart is pending", try(differs("r", notifies("h")), inSync("up", waits)), "", ", r changed, up ok")
	all[len(all)-1].pending = "h"
	add("restarted", try(differs("r", notifies("h")), handler("h"), inSync("up", waits)), report.RollbackHealthy, ", r changed, h changed, up ok")
	add("an outer rollback checks", block(program.Block{Body: steps{try(differs("r"))}, Rescue: steps{inSync("up", waits)}}),
		report.RollbackHealthy, ", r changed, up ok")
	addFailing("not healthy", try(differs("r"), differs("bad", waits)), report.RollbackFailed, ", r changed, bad failed")
	addFailing("an ignored failure", try(differs("r"), differs("bad", ignored)), "", ", r changed, bad rescued")
	addFailing("an inner rollback fails", block(program.Block{Body: steps{try(differs("bad"))}, Rescue: steps{differs("r")}}),
		report.RollbackFailed, ", bad failed, r changed")
	play(t, append(all, scenario{
		rule:    "the host is lost",
		work:    steps{try(differs("r"), differs("s"))},
		on:      incidents{"apply a": {fails}, "apply s": {disconnects}},
		results: "a failed, r changed, s failed, host lost",
		err:     "...connection reset",
		shows:   fields{"web1.Rollback": report.Rollback("")},
	}))
}
