//go:build lab && soak

package ansible_test

import (
	"flag"
	"slices"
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

func TestSoakReturnValues(t *testing.T) {
	cases := playbooktest.Load(t, "testdata", func(c playbooktest.Case) bool {
		return !slices.Contains([]string{"firewall", "language", "logins", "variables"}, c.Area)
	})
	compareReturnValues(t, cases, func(string) bool { return true })
}

// Only these cases are recorded on a hardened host. The others must match their ordinary recordings.
func TestSoakHardenedRecordings(t *testing.T) {
	others := []string{"files/archives", "network/git", "packages/sources", "system/openssh_keypair"}
	keep := func(c playbooktest.Case) bool { return isQuick(c) || slices.Contains(others, c.Area+"/"+c.Name) }
	playbooktest.Record(t, hardenedCases(t, keep), *update)
}

func TestSoakHardenedPlaybooks(t *testing.T) {
	playbooktest.Replay(t, hardenedCases(t, func(c playbooktest.Case) bool { return !isQuick(c) }))
}
