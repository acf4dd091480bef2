package haproxy

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestText(t *testing.T) {
	for name, c := range configurations() {
		got, err := c.Text()
		if err != nil {
			t.Fatal(err)
		}
		taskstest.Text(t, name+".cfg", got)
	}
	if got, err := (Proxy{ManagedBy: "nobody"}).Text(); err == nil {
		t.Errorf("invalid fields were rendered as %s", got)
	}
}
