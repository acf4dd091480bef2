//go:build lab

package shipping_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func TestLabWithdrawnRelease(t *testing.T) {
	box := containertest.Start(t, "box\n", vm.Parameters{})
	s := shellService("app", "exec sleep infinity", failingMigration)
	recipe := onBox{recipes.RoleFunc(func(h *recipes.Host) error {
		h.Task(file.Content{Path: "/etc/app.conf"}).Notify(
			h.Handler("restart app", systemd.Restart("app.service")),
			h.Handler("reload app", systemd.Reload("app")),
			h.Handler("reindex", command.Action{Script: "touch /var/lib/app/index"}))
		return s.On(h)
	})}
	err := applyStrictly(t, box, recipe)
	wantText(t, fmt.Sprint(err), "handler restart app")
	pending := box.Sh("box", "ls /var/lib/hrun/owed")
	if pending != "to-reindex\n" {
		t.Errorf("want only the script to be pending, got:\n%s", pending)
	}

	s.Unit = ""
	must(t, applyStrictly(t, box, recipe))
	box.Sh("box", "systemctl is-active app && test -e /var/lib/app/index")
}
