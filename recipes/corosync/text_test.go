package corosync

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestText(t *testing.T) {
	for name, c := range configurations() {
		got, err := c.Text(c.Nodes[0].Name)
		if err != nil {
			t.Fatal(err)
		}
		taskstest.Text(t, name+".conf", got)
	}
	if got, err := (Member{}).Text("a"); err == nil {
		t.Errorf("invalid fields were rendered as %s", got)
	}
}
