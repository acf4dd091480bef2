package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestRequiredFileKeepsTheLineOfEachApp(t *testing.T) {
	l := newLab(t, "a")
	add := func(h *recipes.Host, name string) {
		path := l.dir + "/a/" + name
		for _, app := range []string{"shop", "blog", "wiki"} {
			h.Do(file.Content{Path: path, Body: "managed\n"})
			if app == "blog" {
				playbook.Call(h, "lineinfile", "{path: "+path+", line: "+app+"}")
			} else {
				h.Do(file.Line{Path: path, Line: app})
			}
		}
	}
	l.apply(onAll(func(h *recipes.Host) error {
		add(h, "allow")
		h.After(h.Task(command.Read{Name: "look", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
			add(h, "late")
			return nil
		})
		return nil
	}))
	l.expect(l.read("a/allow"), "managed shop blog wiki")
	l.expect(l.read("a/late"), "managed shop blog wiki")
}
