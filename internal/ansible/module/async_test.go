package module_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
)

func TestJobLimit(t *testing.T) {
	for _, c := range []struct{ async, poll, want int }{
		{0, 0, 0}, {0, 15, 0},
		{1, 0, 10}, {5, 0, 10}, {6, 0, 15}, {3600, 0, 3605},
		{1, 1, 1}, {4, 1, 6}, {1, 5, 5}, {1, 15, 10}, {20, 15, 25}, {60, 15, 62}, {600, 1, 605},
	} {
		got := module.JobLimit(time.Duration(c.async)*time.Second, float64(c.poll))
		if got != time.Duration(c.want)*time.Second {
			t.Errorf("async %d, poll %d: got %s, want %d s", c.async, c.poll, got, c.want)
		}
	}
}
