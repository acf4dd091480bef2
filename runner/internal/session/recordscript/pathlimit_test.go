package recordscript_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// Otherwise an undo would take the log for the whole run.
func TestLogSaysThatTheRunHadTooManyPaths(t *testing.T) {
	t.Parallel()
	h := taskstest.NewHost(t, "dash", nil)
	const state = "hrun_state=$ROOT _disk=$ROOT\n"
	chain := recordscript.Chain{Run: hostrecord.Run{ID: "r1", Time: time.Unix(1, 0)}}
	h.Run(state + sh.Script(recordscript.Functions()) + chain.Start() + "_rec_maxpaths=0; _rec_begin ''; _rec_begin ''")

	record, err := hostrecord.Parse(h.Run(state + hostrecord.Read).Stdout)
	if err != nil || record.Log("r1") == nil {
		t.Fatalf("the record is %+v: %v", record, err)
	}
	changes := record.Log("r1").Changes
	if record.Damaged > 0 || len(changes) != 1 || changes[0].Irreversible != "too many paths to record" {
		t.Errorf("%d damaged lines, and the changes %+v", record.Damaged, changes)
	}
}
