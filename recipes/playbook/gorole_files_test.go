package playbook_test

import (
	"crypto/rand"
	"testing"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestGoRoleThatChangesItsLocalFile(t *testing.T) {
	for _, kind := range []string{"template", "in After", "read beforehand", "built in YAML"} {
		t.Run(kind, func(t *testing.T) {
			l := newLab(t, "a")
			path := l.write("built", "old")
			source := recipes.Must(file.Local(path))
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				work := func(h *recipes.Host, _ recipes.Result) error {
					var ship tasks.Task = file.Content{Path: s.Dir + "/app", Body: recipes.Must(files.RenderFile(path, nil))}
					if kind == "read beforehand" {
						ship = file.Upload{Path: s.Dir + "/app", Source: source}
					}
					if kind == "built in YAML" {
						playbook.Task(h, "{shell: echo new >"+path+", changed_when: false}")
					} else {
						h.Do(command.Run{Name: "build", Script: "echo new | " + sh.Cmd("tee", path)})
					}
					h.Do(ship)
					h.Do(file.Content{Path: s.Dir + "/id", Body: rand.Text()})
					return nil
				}
				if kind != "in After" {
					return work(h, recipes.Result{})
				}
				h.After(s.log(h, "first"), work)
				return nil
			})
			b := l.play("\nroles: [app]")
			l.fails("out of date", b)
			source = recipes.Must(file.Local(path))
			l.apply(b)
			l.expect(l.read("a/app"), "new")
		})
	}
}
