package apt

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

func TestSourceDoesNotBreakApt(t *testing.T) {
	const vendor = "/etc/apt/sources.list.d/vendor.list"
	h, s := host(t, "dash"), signed("")
	s.Keyring = "/etc/apt/keyrings/new.gpg"
	debiantest.Write(t, h, vendor, "deb [signed-by=/etc/apt/keyrings/old.gpg] copy:/signed/ ./\n")
	c, err := h.Plan(s)
	if err != nil {
		t.Fatal(err)
	}
	for _, script := range []sh.Script{c.Steps[0].Preview, c.Script()} {
		if r := h.Run(script); r.Status == 0 || !strings.Contains(r.Stderr, "Conflicting values") || !strings.Contains(r.Stderr, vendor+" also names") {
			t.Errorf("exited with %d and said %q", r.Status, r.Stderr)
		}
	}
	if _, err := os.Stat(h.Root + s.Path()); err == nil {
		t.Error("the source was installed")
	}

	debiantest.Write(t, h, vendor, "nonsense\n")
	if _, r := h.Apply(s); r.Err() != nil {
		t.Errorf("another file's fault stops the task: %v", r.Err())
	}
}
