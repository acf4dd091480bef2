package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func unitFile(name string) systemd.UnitFile {
	return systemd.UnitFile{Name: name, Body: "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"}
}

func TestFailureIsNotItsOwnFix(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, inOrder(systemd.Running("shop"), unitFile("shop.service"))))
	first, second := world.Apply(), world.Apply()
	if !strings.Contains(first, "unit shop, failed") || second != first {
		t.Errorf("the first run:\n%sthe second:\n%s", first, second)
	}
}

func TestRetryAfterAFailureThatTheTestHasAskedFor(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, inOrder(systemd.Running("shop"))))
	world.Fail("a", "unit shop")
	first, second := world.Apply(), world.Apply()
	if !strings.Contains(first, "unit shop, failed") || !strings.Contains(second, "unit shop, settled") {
		t.Errorf("the first run:\n%sthe second:\n%s", first, second)
	}
}
