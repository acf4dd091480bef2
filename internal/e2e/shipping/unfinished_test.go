//go:build lab

package shipping_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

type onAll struct{ recipes.Role }

func (r onAll) Build(p *recipes.Play) error { return p.On("all", r.Role) }

func TestLabUnfinishedHostsGoFirst(t *testing.T) {
	boxes := containertest.Start(t, "a\nb\nc\n", vm.Parameters{})
	good, bad := shellService("app", "exec sleep infinity", ""), shellService("app", "exit 1", "")
	good.Serial = recipes.Batches{recipes.Hosts(3)}
	bad.Within = 3 * time.Second
	client := runner.New(boxes.Inventory, boxes.Options())
	_, err := client.Apply(t.Context(), onAll{good})
	must(t, err)
	const process = "systemctl show -p MainPID app"
	serving := boxes.Sh("a", process)
	for _, host := range []string{"b", "c"} {
		ctx, interrupt := context.WithCancel(t.Context())
		options := boxes.Options()
		options.Limit = host
		options.Reporter = report.Func(func(e report.Event) {
			if e.Kind == report.Task && e.Result == report.Changed && strings.HasPrefix(e.Task, "handler restart app") {
				interrupt()
			}
		})
		result, _ := runner.New(boxes.Inventory, options).Apply(ctx, onAll{bad})
		interrupt()
		wantOnlyWarning(t, result.Warnings, host+": a release of app is still unfinished")
	}

	result, err := client.Apply(t.Context(), onAll{bad})
	if err == nil {
		t.Fatal("the bad release has passed")
	}
	wantOnlyWarning(t, result.Warnings, "c: a release of app is still unfinished")
	result, _ = client.Apply(t.Context(), onAll{bad})
	if len(result.Warnings) > 0 {
		t.Errorf("after the last rollback: %q", result.Warnings)
	}
	for _, host := range []string{"b", "c"} {
		boxes.Sh(host, `systemctl is-active app && grep -qF "$(sed -n 2p /opt/app/healthy)" /etc/systemd/system/app.service`)
	}

	boxes.Sh("b", "systemctl stop app")
	boxes.Sh("c", "systemctl stop app")
	result, _ = client.Apply(t.Context(), onAll{bad})
	wantOnlyWarning(t, result.Warnings, "c: app was not running before this run")
	boxes.Sh("b", "systemctl is-active app")
	if boxes.Sh("a", process) != serving {
		t.Error("the only healthy host was restarted")
	}
}

func wantOnlyWarning(t *testing.T, warnings []string, want string) {
	t.Helper()
	if len(warnings) != 1 || !strings.Contains(warnings[0], want) {
		t.Errorf("want only %q, got %q", want, warnings)
	}
}
