//go:build lab

//lint:file-ignore SA1019 This shows that the old method still works.

package containertest_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/runner"
)

// runnerConnects is part of TestLabContainers, which saves starting another container.
func runnerConnects(t *testing.T, c *containertest.Containers) {
	t.Helper()
	var out string
	err := c.Runner().Exec(t.Context(), c.Inventory.Hosts(), "id -un", func(r runner.ExecResult) { out = r.Stdout })
	if err != nil || out != "root\n" {
		t.Errorf("Runner: %q, %v", out, err)
	}
}
