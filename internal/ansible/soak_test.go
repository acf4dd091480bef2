//go:build lab && soak

package ansible_test

import (
	"flag"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
)

var update = flag.Bool("update", false, "rewrite the recordings of playbooks")

func TestSoakRecordings(t *testing.T) {
	playbooktest.Record(t, playbooktest.Load(t, "testdata", func(playbooktest.Case) bool { return true }), *update)
}

func TestSoakPlaybooks(t *testing.T) {
	playbooktest.Replay(t, playbooktest.Load(t, "testdata", func(c playbooktest.Case) bool { return c.Soak }))
}

func TestSoakHardenedRecordings(t *testing.T) { playbooktest.Record(t, hardenedCases(t), *update) }
