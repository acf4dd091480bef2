package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// skips records why a test would skip.
type skips struct {
	testing.TB
	reason string
}

func (s *skips) Skip(args ...any) { s.reason += fmt.Sprint(args...) }

func TestSkipSaysWhatIsMissing(t *testing.T) {
	expect := func(want string, need func(testing.TB)) {
		t.Helper()
		got := &skips{TB: t}
		need(got)
		if got.reason != want {
			t.Errorf("skipped with %q, want %q", got.reason, want)
		}
	}
	expect("", func(t testing.TB) { Need(t, "IPv6", true) })
	expect("needs IPv6", func(t testing.TB) { Need(t, "IPv6", false) })
	expect("", func(t testing.TB) { NeedPrograms(t, "sh", "/bin/sh") })
	expect("needs the program nonesuch", func(t testing.TB) { NeedPrograms(t, "sh", "nonesuch") })
	if os.Geteuid() == 0 {
		expect("", NeedRoot)
	} else {
		expect("needs root", NeedRoot)
	}
	t.Setenv("PATH", t.TempDir())
	expect("needs user namespaces", func(t testing.TB) { NeedListed(t, "namespaces", "/bin/sh") })
}

const usersTest = `package user

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestTask(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	taskstest.NewHost(t, "busybox", nil)
}
`

func TestUsersTestsFailInsteadOfSkipping(t *testing.T) {
	hrun, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(hrun, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	const module = "github.com/hrun-dev/hrun"
	mod := strings.Replace(read("go.mod"), "module "+module, "module example.org/user", 1)
	mod += fmt.Sprintf("require %s v0.0.0\nreplace %[1]s => %q\n", module, hrun)
	cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off")
	cmd.Dir = t.TempDir()
	for name, text := range map[string]string{"go.mod": mod, "go.sum": read("go.sum"), "user_test.go": usersTest} {
		if err := os.WriteFile(filepath.Join(cmd.Dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), `"busybox": executable file not found`) {
		t.Errorf("%v\n%s", err, out)
	}
}
