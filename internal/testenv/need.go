package testenv

import (
	"os"
	"os/exec"
	"testing"
)

// Need skips the test unless this machine has what it needs, and says what that is. It is
// the only way in which a test may skip. Under "go tool mage test", which provides
// everything, a skip is a failure.
func Need(t testing.TB, what string, present bool) {
	t.Helper()
	if !present {
		t.Skip("needs " + what)
	}
}

// NeedRoot skips the test unless it runs as root.
func NeedRoot(t testing.TB) {
	t.Helper()
	Need(t, "root", os.Geteuid() == 0)
}

// NeedPrograms skips the test unless all programs are installed. Each is a name in PATH,
// or a path.
func NeedPrograms(t testing.TB, programs ...string) {
	t.Helper()
	for _, program := range programs {
		_, err := exec.LookPath(program)
		Need(t, "the program "+program, err == nil)
	}
}
