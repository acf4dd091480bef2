package recipes_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestNilWorkIsAnErrorWithItsLine(t *testing.T) {
	var content *file.Content
	var action *command.Action
	for name, role := range map[string]func(h *recipes.Host){
		"Do":                func(h *recipes.Host) { h.Do(nil) },
		"pointer":           func(h *recipes.Host) { h.Do(content) },
		"DoThen":            func(h *recipes.Host) { h.DoThen(nil, h.Handler("ring", bell{})) },
		"Task":              func(h *recipes.Host) { h.Task(note{}).IfChanged(h.Task(nil).As("root")) },
		"Task with pointer": func(h *recipes.Host) { h.Task(content) },
		"delegated":         func(h *recipes.Host) { h.Do(recipes.Delegated{Host: h.Host}) },
		"delegated pointer": func(h *recipes.Host) { h.Task(recipes.Delegated{Host: h.Host, Task: content}) },
		"handler":           func(h *recipes.Host) { h.DoThen(note{}, h.Handler("ring", nil)) },
		"handler's pointer": func(h *recipes.Host) { h.Handler("ring", action) },
		"as another user":   func(h *recipes.Host) { h.Handler("ring", recipes.As("root", action)) },
		"flushed": func(h *recipes.Host) {
			h.Handler("ring", nil)
			h.Do(content, file.Content{Path: "/conf"})
			h.Flush()
			h.Do(file.Content{Path: "/conf"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := build(t, role)
			placed, ok := errors.AsType[*program.PlacedError](err)
			if !ok || !strings.Contains(placed.Caller.Short(), "nilwork_test.go:") {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestNilTaskInARollingUpdate(t *testing.T) {
	for _, task := range []tasks.Task{nil, (*file.Content)(nil)} {
		_, err := build(t, func(h *recipes.Host) { h.RollingUpdate(&recipes.Rolling{Name: "web", Gate: []tasks.Task{task}}) })
		if err == nil || !strings.Contains(err.Error(), "Gate is nil") {
			t.Errorf("%T: %v", task, err)
		}
	}
}

// stateless is a task whose methods do not use their receiver.
type stateless struct{}

func (*stateless) String() string                    { return "stateless" }
func (*stateless) Probe() sh.Script                  { return "true" }
func (*stateless) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

func TestNilPointerMayBeATask(t *testing.T) {
	_, err := build(t, func(h *recipes.Host) { h.Do((*stateless)(nil)) })
	if err != nil {
		t.Error(err)
	}
}
