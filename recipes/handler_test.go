package recipes_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

type (
	renamedRestart struct{ systemd.Restart }
	thenFlush      struct{ tasks.Action }
	alwaysFlush    struct{ thenFlush }
	syncedReboot   struct{ reboot.Now }
)

func (f thenFlush) Do() sh.Script    { return f.Action.Do() + " && flush-cache" }
func (alwaysFlush) Paid() sh.Script  { return "! has-cache" }
func (r syncedReboot) Do() sh.Script { return "sync\n" + r.Now.Do() }

func TestActionThatOverridesOnlyDoGetsAWarning(t *testing.T) {
	restart := systemd.Restart("app")
	for name, c := range map[string]struct {
		action tasks.Action
		warns  bool
	}{
		"own Do":          {thenFlush{restart}, true},
		"as a pointer":    {&thenFlush{restart}, true},
		"own Paid":        {alwaysFlush{thenFlush{restart}}, false},
		"inherited Do":    {renamedRestart{restart}, false},
		"an empty Paid":   {thenFlush{command.Action{Script: "true"}}, false},
		"a reboot":        {syncedReboot{}, false},
		"as another user": {recipes.As("root", thenFlush{restart}), false},
	} {
		s, err := build(t, func(h *recipes.Host) { h.DoThen(file.Content{Path: "/conf"}, h.Handler("restart", c.action)) })
		if err != nil {
			t.Fatal(err)
		}
		warnings := strings.Join(s.Play().Warnings, "\n")
		if strings.Contains(warnings, "recipes_test.thenFlush has its own Do but no Paid") != c.warns || !c.warns && warnings != "" {
			t.Errorf("%s: warnings: %s", name, warnings)
		}
	}
}
