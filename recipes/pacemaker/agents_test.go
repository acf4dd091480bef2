package pacemaker

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// A toy package installs the program /opt/NAME.
func TestAgentComesFromItsPackage(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/pacemakerd")
	h := debiantest.NewHost(t, "dash")
	debiantest.Publish(t, h, debiantest.Package{Name: "agents", Version: "1"}, debiantest.Package{Name: "agents-base", Version: "1"})

	unknown := agent{Name: "typo", Path: "/opt/typo", Package: "agents"}
	const hint = "there is no /opt/typo, and the package agents did not provide it"
	if _, r := h.Apply(unknown); r.Status == 0 || !strings.Contains(r.Stderr, hint) {
		t.Errorf("an agent that is not in the package: %+v", r)
	}
	if _, err := h.Plan(unknown); !strings.Contains(fmt.Sprint(err), hint) {
		t.Errorf("once the package is installed: %v", err)
	}

	debiantest.Write(t, h, "etc/os-release", "ID=ubuntu\nID_LIKE=debian\n")
	split := agent{Name: "split", Path: "/opt/agents-base", Package: "agents", Ubuntu: "agents-base"}
	if _, r := h.Apply(split); r.Err() != nil {
		t.Fatal(r.Err())
	}
	if answer, ok := h.Answer(split); !ok || answer != agentInstalled || h.Probe(split) != answer {
		t.Errorf("the answer is %q, %v", answer, ok)
	}
}

// Pacemaker's own dependencies may bring the agent, so check must not announce a package.
func TestAgentWaitsForPacemaker(t *testing.T) {
	if c, err := addressAgent().Plan("no pacemaker\n"); err == nil || !c.Empty() {
		t.Errorf("got %+v, %v", c, err)
	}
}
