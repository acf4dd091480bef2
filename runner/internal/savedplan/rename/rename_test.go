package rename

import (
	"testing"

	"github.com/hrun-dev/hrun/runner/plan"
)

func TestRepeatedTitlesArePairedIfTheirCountsAgree(t *testing.T) {
	planned := []plan.Task{{Task: "restart", ID: "1"}, {Task: "restart", ID: "2"}}
	found := []plan.Task{{Task: "restart", ID: "3"}, {Task: "restart", ID: "4"}, {Task: "restart", ID: "5"}}
	for count, want := range map[int]string{1: "1 2", 2: "3 4", 3: "1 2"} {
		moved := Positions(planned, found[:count])
		if got := moved[0].ID + " " + moved[1].ID; got != want {
			t.Errorf("%d found: got %s, want %s", count, got, want)
		}
	}
}
