package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unsampled hides from the build that its task always runs.
type unsampled struct{ tasks.Task }

func TestGoRoleRunsARepeatedScriptOnce(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		service := s.Dir + "/service"
		start := command.Command{Name: "start", Script: sh.Lines(s.logs("start").Script, sh.Cmd("touch", service)), Creates: service}
		always := unsampled{command.Run{Name: "always", Script: s.logs("always").Script}}
		h.Do(always, start)
		h.Do(command.Run{Name: "stop", Script: sh.Lines(s.logs("stop").Script, sh.Cmd("rm", service))})
		h.Do(always, start)
		return nil
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/log"), "always start stop")
	warnings := strings.Join(l.warnings(), "")
	if !strings.Contains(warnings, "command start is due at a later call") {
		t.Errorf("warnings: %q", warnings)
	}
}
