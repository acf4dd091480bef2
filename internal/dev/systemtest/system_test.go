//go:build lab

package systemtest_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/systemtest"
)

// A system that fell back to GNU's tools would pass every comparison.
func TestLabSystemsHaveTheirTools(t *testing.T) {
	systems := []struct {
		system       systemtest.System
		script, want string
	}{
		{systemtest.Uutils, `{ chown --version; cp --version; sudo --version; } 2>&1 | grep -o -e uutils -e 'GNU coreutils' -e sudo-rs`, "uutils GNU coreutils sudo-rs"},
		{systemtest.BusyBox, `find /usr/bin /usr/sbin -type f`, "/usr/bin/busybox"},
		{systemtest.Bash, `echo "${BASH_VERSION:+bash}"`, "bash"},
		{systemtest.Debian13, `cut -d . -f 1 /etc/debian_version`, "13"},
	}
	for _, c := range systems[:soak.Cases(3, len(systems))] {
		t.Run(string(c.system), func(t *testing.T) {
			t.Parallel()
			words := append(c.system.Start(t).Enter, "sh", "-c", c.script)
			out, err := exec.Command(words[0], words[1:]...).CombinedOutput()
			got := strings.Join(strings.Fields(string(out)), " ")
			if err != nil || got != c.want {
				t.Errorf("%s prints %q, want %q: %v", c.script, got, c.want, err)
			}
		})
	}
}
