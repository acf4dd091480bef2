package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestCallThatUndoesATypedTask(t *testing.T) {
	conf := file.Content{Path: "/app/conf", Body: "a=1\n", Mode: 0o640}
	for name, c := range map[string]struct {
		typed        tasks.Task
		module, args string
		warns        bool
	}{
		"another content":       {conf, "copy", `{dest: /app/conf, content: "a=2\n"}`, true},
		"the full name":         {conf, "ansible.builtin.copy", `dest=/app/conf content=x`, true},
		"another mode":          {conf, "copy", `{dest: /app/conf, content: "a=1\n", mode: "0600"}`, true},
		"a mode as a number":    {conf, "copy", `{dest: /app/conf, content: "a=1\n", mode: 0600}`, true},
		"the same":              {conf, "copy", `{dest: /app/conf, content: "a=1\n", mode: 0640}`, false},
		"the same without mode": {conf, "copy", `{dest: /app/conf, content: "a=1\n"}`, false},
		"a relative path":       {conf, "copy", `{dest: app/conf, content: x}`, false},
		"another path":          {conf, "copy", `{dest: /app/other, content: x}`, false},
		"only if it is absent":  {conf, "copy", `{dest: /app/conf, content: x, force: false}`, false},
		"a symbolic mode":       {conf, "copy", `{dest: /app/conf, content: "a=1\n", mode: u+r}`, false},
		"a line that is there":  {file.Line{Path: "/app/conf", Line: "a=1"}, "copy", `{dest: /app/conf, content: "a=1\n"}`, false},
	} {
		for _, callIsFirst := range []bool{false, true} {
			got := warningsOfRole(t, func(h *recipes.Host) {
				if !callIsFirst {
					h.Do(c.typed)
				}
				playbook.Call(h, c.module, c.args)
				if callIsFirst {
					h.Do(c.typed)
				}
			})
			if (strings.Count(got, "[overwritten-file]") == 1) != c.warns || !c.warns && got != "" {
				t.Errorf("%s, call first: %t: %q", name, callIsFirst, got)
			}
			if c.warns && strings.Count(got, "call_conflict_test.go:") != 2 {
				t.Errorf("%s: the warning lacks a line of the recipe: %q", name, got)
			}
		}
	}
}

func TestDeliberateSequenceWithACallGetsNoWarning(t *testing.T) {
	conf := file.Content{Path: "/conf", Body: "one"}
	write := func(h *recipes.Host) recipes.Step { return playbook.Call(h, "copy", "{dest: /conf, content: two}") }
	for name, add := range map[string]func(*recipes.Host){
		"a script between": func(h *recipes.Host) {
			h.Task(conf)
			h.Task(command.Run{Name: "use", Script: "true"})
			write(h)
		},
		"a read between": func(h *recipes.Host) {
			write(h)
			h.Task(file.Stat{Path: "/conf"})
			h.Task(conf)
		},
		"a condition": func(h *recipes.Host) {
			first := h.Task(conf)
			write(h).IfChanged(first)
		},
		"a temporary file": func(h *recipes.Host) {
			write(h)
			playbook.Call(h, "command", "cat /conf")
			h.Do(file.Absent{Path: "/conf"})
		},
	} {
		if got := warningsOfRole(t, add); got != "" {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func warningsOfRole(t *testing.T, add func(*recipes.Host)) string {
	play, err := recipes.BuildContext(t.Context(), nil, recipestest.Inventory(t, "a\n"), nil, onAll(func(h *recipes.Host) error {
		add(h)
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(play.Warnings, "\n")
}
