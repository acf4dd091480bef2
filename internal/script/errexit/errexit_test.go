package errexit

import (
	"os/exec"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// bash ignores "set -e" in more places than dash does.
func TestIsolatedScriptStopsInACondition(t *testing.T) {
	for _, shell := range []string{"dash", "bash"} {
		for set, want := range map[sh.Script]string{
			"set -e": "one\n", "set -eu": "one\n", "set -u -e": "one\n", "set -o errexit": "one\n", "set -u": "one\ntwo\n",
		} {
			script := "mine=one\n" + sh.Subshell(Isolated(set+`; echo "$mine"; false; echo two`, "mine")) + " || :"
			got, err := exec.CommandContext(t.Context(), shell, "-c", string(script)).CombinedOutput()
			if err != nil || string(got) != want {
				t.Errorf("%s, %s: printed %q: %v", shell, set, got, err)
			}
		}
	}
}

func TestIsolatedScriptRunsAsItWouldInAProbe(t *testing.T) {
	for _, shell := range []string{"dash", "bash"} {
		script := "export PATH=/nowhere\n" + Isolated(`set -e; local v=one; echo "$v $PATH"; return 0`)
		got, err := exec.CommandContext(t.Context(), shell, "-c", string(script)).CombinedOutput()
		if err != nil || string(got) != "one /nowhere\n" {
			t.Errorf("%s: printed %q: %v", shell, got, err)
		}
	}
}

func TestLinesKeepsTheStatus(t *testing.T) {
	for first, want := range map[sh.Script]string{"set -e; false; echo one": "1\n", "set -e; exit 7": "7\n", "set -e; true": "two\n0\n", "exit 7": "7\n"} {
		script := Lines(sh.Subshell(first), sh.Subshell("echo two")) + "\necho $?"
		got, err := exec.CommandContext(t.Context(), "sh", "-c", string(script)).CombinedOutput()
		if err != nil || string(got) != want {
			t.Errorf("%s: printed %q: %v", first, got, err)
		}
	}
}
