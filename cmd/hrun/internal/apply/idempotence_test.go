package apply

import (
	"testing"

	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestMergeCountsRescuedTasksOfBothPasses(t *testing.T) {
	pass := func(c report.Counts) runner.Result {
		return runner.Result{Hosts: map[string]runner.HostResult{"a": {Counts: c}}}
	}
	got := merge(pass(report.Counts{Changed: 1, Rescued: 2}), pass(report.Counts{OK: 1, Rescued: 1})).Hosts["a"]
	if want := (report.Counts{Changed: 1, Rescued: 3}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
