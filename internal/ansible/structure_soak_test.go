//go:build lab && soak

package ansible_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/internal/dev/soak"
)

func TestSoakStructureRecordings(t *testing.T) {
	playbooktest.Record(t, structureCases(t, 0, recordedStructures), *update)
}

func TestSoakStructureOfNewSeeds(t *testing.T) {
	cases := structureCases(t, recordedStructures+soak.Random(t).Uint64N(1e9), uint64(soak.Cases(20, 100)))
	if t.Run("Ansible", func(t *testing.T) { playbooktest.Record(t, cases, true) }) {
		t.Run("hrun", func(t *testing.T) { playbooktest.Replay(t, cases) })
	}
}
