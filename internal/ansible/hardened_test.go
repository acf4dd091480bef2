//go:build lab

package ansible_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/internal/dev/soak"
)

// isQuick reports whether a case runs on the hardened host in the lab tests, and not only in the soak tests.
func isQuick(c playbooktest.Case) bool {
	return slices.Contains([]string{
		"commands/async", "commands/command", "commands/locale", "commands/shell_executable",
		"files/converge", "files/copy", "files/corners", "files/edit", "files/file", "files/ini", "files/read", "files/results",
		"system/accounts", "system/authorized_key", "system/known_hosts",
	}, c.Area+"/"+c.Name)
}

func hardenedCases(t *testing.T, keep func(playbooktest.Case) bool) []playbooktest.Case {
	return playbooktest.Hardened(playbooktest.Load(t, "testdata", keep))
}

func TestLabHardenedPlaybooks(t *testing.T) {
	playbooktest.Replay(t, soak.Subset(t, 3, hardenedCases(t, isQuick)...))
}
