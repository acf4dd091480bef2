package errexit_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/guard"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A guard runs a probe in a condition, and the script of a file does so with its verifier.
func TestScriptsOfUsersStopInAConditionOfBash(t *testing.T) {
	const s = "set -e; echo began >&3; false; echo went on >&3; true"
	content := file.Content{Path: t.TempDir() + "/file", Body: "new", Verify: s}
	absent, _ := content.Sample()
	write, err := content.Plan(absent)
	if err != nil {
		t.Fatal(err)
	}
	for name, script := range map[string]sh.Script{
		"Unless": command.Command{Name: "s", Script: "true", Unless: s}.Probe(),
		"Read":   command.Read{Name: "s", Script: s}.Probe(),
		"That":   expect.That{Condition: condition.Command{Name: "s", Script: s}}.Probe(),
		"When":   reboot.Host{When: s}.Probe(),
		"Only":   guard.Guarded{Guard: guard.Guard{Name: "g", Undo: "true", Dir: t.TempDir()}, Only: s}.Probe(),
		"Verify": write.Script(),
	} {
		got, err := exec.CommandContext(t.Context(), "bash", "--posix", "-c", string(sh.Subshell(script))+" 3>&1 >/dev/null || :").Output()
		if err != nil || strings.TrimSpace(string(got)) != "began" {
			t.Errorf("%s: printed %q: %v", name, got, err)
		}
	}
}
