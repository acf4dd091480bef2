package keepalived

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestOnlyAFileThatStaysIsReportedAsNotLoaded(t *testing.T) {
	task := current{sh.NewSecret("# Comment\nglobal_defs {\n  router_id lb1\n}\n\n")}
	for got, steps := range map[string]int{"": 0, "global_defs {\nrouter_id lb1\n}\n": 1, "global_defs {\nrouter_id edited\n}\n": 0} {
		change, err := task.Plan(got)
		if err != nil || len(change.Steps) != steps {
			t.Errorf("%q: %v, %v", got, change.Steps, err)
		}
	}
}
