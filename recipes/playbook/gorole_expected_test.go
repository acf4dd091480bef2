package playbook_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestGoRoleKeepsNoExpectedResult(t *testing.T) {
	l := newSerialLab(t, "a")
	path, seen := l.write("a/status", "up"), map[string]bool{}
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		h.Do(file.Content{Path: path, Body: "down"})
		status := h.Task(command.Read{Name: "status", Script: sh.Cmd("cat", path)})
		h.After(status, func(_ *recipes.Host, r recipes.Result) error {
			seen[r.Stdout] = true
			return nil
		})
		h.After(status, func(h *recipes.Host, r recipes.Result) error {
			seen[r.Stdout] = true
			h.Do(file.Content{Path: path + ".copy", Body: r.Stdout})
			return nil
		})
		return nil
	})
	l.check(l.play("\nroles: [app]"))
	l.apply(l.play("\nroles: [app]"))
	l.expect(fmt.Sprint(seen), "map[down:true]")
}
