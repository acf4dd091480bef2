package playbook_test

import (
	"os/exec"
	"testing"

	"github.com/hrun-dev/hrun/internal/testenv"
)

// needAnsible is for the tests that use the bridge. Their hosts run modules with the system's Python.
func needAnsible(t testing.TB) {
	t.Helper()
	testenv.NeedPrograms(t, "ansible-playbook", "/usr/bin/python3")
}

// needUserNamespaces is for the tests that mount something without being root.
func needUserNamespaces(t testing.TB) {
	t.Helper()
	err := exec.CommandContext(t.Context(), "unshare", "-rm", "true").Run()
	testenv.Need(t, "user namespaces", err == nil)
}
