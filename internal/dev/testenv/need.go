package testenv

import (
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"testing"
)

// Need skips the test unless this machine has what it needs, and says what that is. It is
// the only way in which a test may skip. Under "go tool mage test", which provides
// everything, a skip is a failure.
//
// Users' tests get here through packages such as taskstest. They never skip: they go on, and
// fail where the missing thing is used.
func Need(t testing.TB, what string, present bool) {
	t.Helper()
	if !present && inOwnTests() {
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

// NeedNamespaces skips the test unless it may mount in a user namespace, as with "unshare -rm".
// Most containers and some distributions forbid that.
func NeedNamespaces(t testing.TB) {
	t.Helper()
	err := exec.Command("unshare", "-rm", "mount", "-t", "tmpfs", "tmpfs", os.TempDir()).Run()
	Need(t, "user namespaces", err == nil)
}

// NeedListed is for scripts and tables. Each word is "root", "namespaces" or a program.
func NeedListed(t testing.TB, words ...string) {
	t.Helper()
	for _, word := range words {
		switch word {
		case "root":
			NeedRoot(t)
		case "namespaces":
			NeedNamespaces(t)
		default:
			NeedPrograms(t, word)
		}
	}
}

// Part runs a part of a helper that may skip, without ending the test. It is a subtest, except
// in users' tests.
func Part(t testing.TB, name string, part func(testing.TB)) {
	t.Helper()
	parent, hasSubtests := t.(*testing.T)
	if hasSubtests && inOwnTests() {
		parent.Run(name, func(t *testing.T) { part(t) })
		return
	}
	part(t)
}

// inOwnTests reports whether this program was built from a package of hrun.
func inOwnTests() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && strings.HasPrefix(info.Main.Path+"/", "github.com/hrun-dev/hrun/")
}
