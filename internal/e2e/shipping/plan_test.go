//go:build lab

package shipping_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func applyStrictly(t *testing.T, box *containertest.Containers, recipe recipes.Recipe) error {
	t.Helper()
	options := box.Options()
	options.StrictPlan = true
	client := runner.New(box.Inventory, options)
	saved, _, err := recipes.Must(client.Prepare(t.Context(), recipe)).Plan(t.Context())
	must(t, err)
	_, err = recipes.Must(client.Prepare(t.Context(), recipe)).ApplyPlan(t.Context(), saved)
	return err
}

func TestLabFirstReleaseFromStrictPlan(t *testing.T) {
	box := containertest.Start(t, "box\n", vm.Parameters{})
	good := shellService("app", "exec sleep infinity", "LoadCredential=key:/etc/app.key")
	for i, before := range []sh.Script{
		"true",
		"systemctl disable --now app && rm /opt/app/healthy /opt/app/current",       // a killed run
		"rm -r /etc/systemd/system/app.service /opt/app && systemctl daemon-reload", // a service to take over
		"true", // only the key differs
	} {
		box.Sh("box", before)
		must(t, applyStrictly(t, box, withKey(good, fmt.Sprint("value-", i))))
		box.Sh("box", "systemctl is-enabled app && systemctl is-active app")
	}

	t.Log("a process that has ended by the time that its restart returns")
	bad := shellService("bad", "true", "ExecStartPost=/bin/sleep 0.5")
	bad.Within = time.Second
	err := applyStrictly(t, box, onBox{bad})
	if err == nil {
		t.Error("the run has succeeded")
	}
	box.Sh("box", "! systemctl cat bad")
}
