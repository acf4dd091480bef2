package rename

import (
	"testing"

	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// Two files with the same secret content have the same digest.
func TestItemKeepsItsLabelIfItsPathDiffers(t *testing.T) {
	planned := plan.Task{Task: "copy (item=old)", Result: report.Planned, Digest: "same", Path: "/etc/key"}
	for path, want := range map[string]string{"/etc/key": "copy (item=new)", "/var/www/key": "copy (item=old)"} {
		found := plan.Task{Task: "copy (item=new)", Result: report.Planned, Digest: "same", Path: path}
		if got := Labels([]plan.Task{planned}, []plan.Task{found}, nil)[0].Task; got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}
