package recipes_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestTasksThatUndoEachOther(t *testing.T) {
	content, line := file.Content{Path: "/app/conf", Body: "a=1\n"}, file.Line{Path: "/app/conf", Line: "b=2"}
	other, absent := file.Content{Path: "/app/conf", Body: "a=2\n"}, file.Absent{Path: "/app/conf"}
	use := command.Run{Name: "use", Script: "true"}
	steps := func(ts ...tasks.Task) recipes.RoleFunc {
		return func(h *recipes.Host) error {
			for _, task := range ts {
				h.Task(task)
			}
			return nil
		}
	}
	with := func(option func(h *recipes.Host, first, second recipes.Step)) recipes.RoleFunc {
		return func(h *recipes.Host) error {
			option(h, h.Task(content), h.Task(line))
			return nil
		}
	}
	for name, test := range map[string]struct {
		stages []recipes.Role
		filter recipes.Filter
		warns  bool
	}{
		"two states":                  {stages: []recipes.Role{does(content, line)}, warns: true},
		"two states, with a use":      {stages: []recipes.Role{does(content, use, line)}, warns: true},
		"two states in two stages":    {stages: []recipes.Role{does(content, use), does(other)}, warns: true},
		"two steps":                   {stages: []recipes.Role{steps(content, line)}, warns: true},
		"two steps, with a use":       {stages: []recipes.Role{steps(content, use, line)}},
		"two steps in two stages":     {stages: []recipes.Role{steps(content), steps(other)}},
		"a temporary file":            {stages: []recipes.Role{does(content, use, absent)}},
		"a flag for a later stage":    {stages: []recipes.Role{does(content), does(absent)}},
		"a file that nothing uses":    {stages: []recipes.Role{does(content, absent)}, warns: true},
		"a directory that is emptied": {stages: []recipes.Role{does(file.Absent{Path: "/app"}, file.Directory{Path: "/app"})}},
		"a condition":                 {stages: []recipes.Role{with(func(_ *recipes.Host, first, second recipes.Step) { second.IfChanged(first) })}},
		"another host":                {stages: []recipes.Role{with(func(_ *recipes.Host, _, second recipes.Step) { second.On(inventory.Host{Name: "b"}) })}},
		"a task that never runs":      {stages: []recipes.Role{with(func(_ *recipes.Host, _, second recipes.Step) { second.Tags(recipes.Never) })}},
		"a task that is skipped": {
			stages: []recipes.Role{with(func(_ *recipes.Host, _, second recipes.Step) { second.Tags("edit") })}, filter: recipes.Filter{SkipTags: []string{"edit"}},
		},
	} {
		inv := recipes.Must(inventory.New(inventory.Host{Name: "a"}, inventory.Host{Name: "b"}))
		play, err := test.filter.Build(t.Context(), nil, inv, nil, recipeFunc(func(p *recipes.Play) error {
			for _, role := range test.stages {
				p.Stage("s", inv.Hosts(), role)
			}
			return nil
		}))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := strings.Join(play.Warnings, "\n"); (strings.Count(got, "[overwritten-file]") == 1) != test.warns {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestTwoContentsAcrossABlock(t *testing.T) {
	one, two := file.Content{Path: "/conf", Body: "one"}, file.Content{Path: "/conf", Body: "two"}
	use := command.Run{Name: "use", Script: "true"}
	for name, test := range map[string]struct {
		before, after tasks.Task
		block         func(h *recipes.Host)
		warns         bool
	}{
		"into a block":    {one, use, func(h *recipes.Host) { h.Try(does(two)) }, true},
		"out of a block":  {use, two, func(h *recipes.Host) { h.Try(does(one)) }, true},
		"with a rollback": {use, two, func(h *recipes.Host) { h.Try(does(one)).Rollback(does(two)) }, true},
		"the same":        {one, use, func(h *recipes.Host) { h.Try(does(one)) }, false},
		"used":            {one, use, func(h *recipes.Host) { h.Try(does(use, two)) }, false},
		"read":            {one, use, func(h *recipes.Host) { h.Try(does(file.Stat{Path: "/conf"}, two)) }, false},
		"rescue":          {use, use, func(h *recipes.Host) { h.Try(does(one)).Rescue(does(two)) }, false},
		"rollback":        {use, one, func(h *recipes.Host) { h.Try(does(one)).Rollback(does(two)) }, false},
		"always":          {use, use, func(h *recipes.Host) { h.Try(does(one)).Always(does(two)) }, false},
	} {
		s := recipes.Must(build(t, func(h *recipes.Host) {
			h.Do(test.before)
			test.block(h)
			h.Do(test.after)
		}))
		if got := strings.Join(s.Play().Warnings, ""); strings.Contains(got, "[overwritten-file]") != test.warns {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestTwoContentsWarnUnlessTheFirstIsUsed(t *testing.T) {
	for warns, between := range map[bool]tasks.Task{true: file.Content{Path: "/other"}, false: command.Run{Name: "use", Script: "true"}} {
		s := recipes.Must(build(t, func(h *recipes.Host) {
			h.Task(file.Content{Path: "/conf", Body: "one"})
			h.Do(between)
			h.Task(file.Content{Path: "/conf", Body: "two"})
		}))
		if got := strings.Join(s.Play().Warnings, ""); strings.Contains(got, "file /conf undoes file /conf (recipes/conflict_test.go:") != warns {
			t.Errorf("around %s: %q", between, got)
		}
	}
}
