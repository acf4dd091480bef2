package recipes_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestFilterThatSeparatesAfterFromItsStepWarns(t *testing.T) {
	site := recipeFunc(func(p *recipes.Play) error {
		var token, conf recipes.Step
		p.Stage("read", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			token = h.Task(command.Read{Name: "token", Script: "cat /token"}).Tags("token")
			conf = h.Task(file.Content{Path: "/etc/conf"}).Tags("conf")
			h.After(h.Task(command.Read{Name: "port", Script: "cat /port"}).Tags("port"), func(h *recipes.Host, r recipes.Result) error {
				h.Task(file.Content{Path: "/etc/port", Body: r.Stdout}).Tags("conf")
				return nil
			})
			return nil
		}))
		p.Stage("write", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.After(token, func(h *recipes.Host, r recipes.Result) error {
				h.Do(file.Content{Path: "/etc/token", Body: r.Stdout})
				return nil
			})
			reset := h.Task(command.Run{Name: "reset", Script: "true"}).Tags(recipes.Never)
			h.After(reset, func(*recipes.Host, recipes.Result) error { return nil })
			h.After(conf, func(*recipes.Host, recipes.Result) error { return nil })
			return nil
		}))
		return nil
	})
	const empty = "the recipe gets an empty result for command token"
	for _, c := range []struct{ tags, skip, stages, want string }{
		{},
		{stages: "read"},
		{skip: "conf"},
		{tags: "token"},
		{tags: "conf port"},
		{tags: "conf", skip: "port"},
		{stages: "write", want: empty},
		{skip: "token", want: empty},
		{tags: "conf", want: "that does not run without command port"},
	} {
		play, _ := selection(t, recipes.Filter{Tags: strings.Fields(c.tags), SkipTags: strings.Fields(c.skip), Stages: strings.Fields(c.stages)}, site)
		if len(play.Warnings) != min(len(c.want), 1) || !strings.Contains(strings.Join(play.Warnings, ""), c.want) {
			t.Errorf("%+v: warnings %q", c, play.Warnings)
		}
	}
}
