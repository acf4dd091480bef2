package recipes_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func TestCopyThatCannotNotify(t *testing.T) {
	conf, script := file.Content{Path: "/conf"}, command.Run{Name: "script", Script: "true"}
	restart := func(h *recipes.Host) *recipes.Handler { return h.Handler("restart", systemd.Restart("app")) }
	notifying := func(t tasks.Task) recipes.RoleFunc {
		return func(h *recipes.Host) error {
			h.Task(t).Notify(restart(h))
			return nil
		}
	}
	shared := recipes.RoleFunc(func(h *recipes.Host) error {
		h.DoThen(conf, restart(h))
		return nil
	})
	causing := recipes.RoleFunc(func(h *recipes.Host) error {
		cause := h.Task(conf)
		h.Task(script).IfChanged(cause)
		return nil
	})
	type stages [][]recipes.Role
	for name, test := range map[string]struct {
		stages stages
		lost   string
	}{
		"after Do":              {stages{{does(conf), notifying(conf)}}, "handler restart"},
		"in a later stage":      {stages{{does(conf)}, {shared}}, "handler restart"},
		"with a condition":      {stages{{does(conf), causing}}, `"s: ` + script.String() + `"`},
		"merged by Do":          {stages{{does(conf), shared}}, ""},
		"both notify":           {stages{{notifying(conf), notifying(conf)}}, ""},
		"the first notifies":    {stages{{notifying(conf), does(conf)}}, ""},
		"a script":              {stages{{does(script), notifying(script)}}, ""},
		"another state between": {stages{{does(systemd.Running("app"))}, {does(systemd.Unit{Name: "app", State: systemd.Stopped})}, {notifying(systemd.Running("app"))}}, ""},
		"removed between":       {stages{{does(conf, file.Absent{Path: "/conf"}), notifying(conf)}}, ""},
		"a script between":      {stages{{does(conf, script), notifying(conf)}}, ""},
		"a service between":     {stages{{does(conf, systemd.Running("app")), notifying(conf)}}, "handler restart"},
	} {
		inv := recipes.Must(inventory.New(inventory.Host{Name: "a"}))
		play := recipes.Must(recipes.Build(inv, nil, recipeFunc(func(p *recipes.Play) error {
			for _, roles := range test.stages {
				p.Stage("s", inv.Hosts(), roles...)
			}
			return nil
		})))
		got := strings.Join(play.Warnings, "\n")
		if test.lost == "" && strings.Contains(got, "[idle-notifier]") || test.lost != "" && !strings.Contains(got, "a change of file /conf does not run "+test.lost+",") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
