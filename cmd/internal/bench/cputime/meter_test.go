//go:build linux

package cputime

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestOrphansCount(t *testing.T) {
	testenv.NeedRoot(t)
	m, err := New()
	if err != nil {
		t.Fatal(err)
	}
	// The first orphan holds the output until it has used a second of CPU time. The other is left for Close.
	cmd := exec.Command("sh", "-c", "(ulimit -t 1; while :; do :; done) & sleep 600 >/dev/null 2>&1 &")
	m.Add(cmd)
	_, err = cmd.Output()
	if err != nil {
		t.Error(err)
	}
	total, err := m.Total()
	if err != nil || total < 100*time.Millisecond {
		t.Errorf("got %v, %v, want about a second", total, err)
	}
	if err := m.Close(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(m.group.Name()); err == nil {
		t.Error("the control group is left")
	}
}
