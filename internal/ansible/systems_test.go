//go:build lab

package ansible_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/systemtest"
)

// beyond returns the cases whose own commands or modules need what a system lacks.
func beyond(system systemtest.System) []string {
	switch system {
	case systemtest.Uutils:
		return []string{"commands/locale"} // its wc -m ignores the locale
	case systemtest.StableUutils:
		return []string{
			"commands/locale", "files/copy", "files/edit", // its wc and od differ for text that is not ASCII
			"files/corners", // its date ignores -r
		}
	case systemtest.BusyBox:
		return []string{
			"commands/locale", "commands/shell_executable", "language/settings_tasks", // locales, bash
			"facts/gathering", "files/read", "files/archives", // os-release, file, zip
			"files/setid", "system/known_hosts", "system/openssh_keypair", // ssh-keygen
			"system/accounts", "system/authorized_key", // useradd
			"keys/openssl_privatekey", "network/git", "network/http", // openssl, git, python3
		}
	}
	return nil
}

// casesFor returns the cases that can run on a system, which has no systemd and no repository.
func casesFor(t *testing.T, system systemtest.System) []playbooktest.Case {
	needOnlyRoot := []string{"files/editlinks", "files/setid", "system/accounts", "system/authorized_key"}
	return playbooktest.Load(t, "testdata", func(c playbooktest.Case) bool {
		name := c.Area + "/" + c.Name
		canRun := !c.Container || slices.Contains(needOnlyRoot, name)
		return canRun && !slices.Contains(beyond(system), name)
	})
}

// The parts tools/* of the soak tests each choose one system, and try all cases.
func TestLabSystems(t *testing.T) {
	if system := systemtest.Chosen(); system != "" {
		playbooktest.Compare(t, system, casesFor(t, system))
		return
	}
	for _, system := range []systemtest.System{systemtest.StableUutils, systemtest.BusyBox} {
		t.Run(string(system), func(t *testing.T) {
			t.Parallel()
			cases := slices.DeleteFunc(casesFor(t, system), func(c playbooktest.Case) bool { return c.Soak || !isQuick(c) })
			playbooktest.Compare(t, system, soak.Sample(t, 2, cases...)[:2])
		})
	}
}
