package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// needAnsible is for the tests that use the bridge. Their hosts run modules with the system's Python.
func needAnsible(t testing.TB) {
	t.Helper()
	testenv.NeedPrograms(t, "ansible-playbook", "/usr/bin/python3")
}
