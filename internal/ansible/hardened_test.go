//go:build lab

package ansible_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
)

// hardenedCases are those whose modules create files or start programs.
func hardenedCases(t *testing.T) []playbooktest.Case {
	names := []string{
		"commands/async", "commands/command", "commands/shell_executable",
		"files/converge", "files/copy", "files/corners", "files/edit", "files/file", "files/ini", "files/read", "files/results",
		"system/accounts", "system/authorized_key", "system/known_hosts",
	}
	return playbooktest.Hardened(playbooktest.Load(t, "testdata", func(c playbooktest.Case) bool {
		return slices.Contains(names, c.Area+"/"+c.Name)
	}))
}

func TestLabHardenedPlaybooks(t *testing.T) { playbooktest.Replay(t, hardenedCases(t)) }
