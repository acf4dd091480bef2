package runner_test

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestOldFileBesideARandomValueFails(t *testing.T) {
	salted := func(a *artifact, text string) tasks.Task {
		return file.Content{Path: a.dir + "/out/app", Body: text + " " + rand.Text()}
	}
	late := func(a *artifact, h *recipes.Host, text string) {
		h.After(h.Task(command.Read{Name: "state", Script: "printf due"}), func(h *recipes.Host, r recipes.Result) error {
			if r.Stdout == "due" {
				h.Do(salted(a, text))
			}
			return nil
		})
	}
	for name, stages := range map[string]func(*artifact, *recipes.Play) error{
		"same stage": func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) { h.Do(a.compile(""), salted(a, a.read("dist/app"))) })
		},
		"After in the same stage": func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) {
				h.Do(a.compile(""))
				late(a, h, a.read("dist/app"))
			})
		},
		"After in a later stage": func(a *artifact, p *recipes.Play) error {
			text := a.read("dist/app")
			a.locally(p, "build", a.compile(""))
			return a.onWeb(p, func(h *recipes.Host) { late(a, h, text) })
		},
		"within After": func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.Do(a.compile(""))
					h.Do(salted(a, a.read("dist/app")))
					return nil
				})
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, stages)
			a.write("dist/app", "echo old >out/app\n")
			a.expectStale(a.client.Apply(t.Context(), a))
			a.expectShipped(a.client.Apply(t.Context(), a))
		})
	}
}

// hashedPassword runs a script, and then sends a salted hash of a file.
type hashedPassword struct {
	Path, Target string
	script       tasks.Task
}

func (r hashedPassword) Build(p *recipes.Play) error {
	password := recipes.Must(os.ReadFile(r.Path))
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(r.script)
		h.Do(file.Content{Path: r.Target, Body: fmt.Sprintf("%x", sha256.Sum256(append(password, rand.Text()...)))})
		return nil
	}))
}

func TestSaltedHashOfAnOldFileFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, nil)
	a.write("password", "old")
	r := hashedPassword{a.dir + "/password", a.dir + "/out/app", a.run("echo new >password")}
	a.expectStale(a.client.Apply(t.Context(), r))
	_, err := a.client.Apply(t.Context(), r)
	if err != nil {
		t.Errorf("with the same content: %v", err)
	}
}

func TestDigitsOfARandomValueAreNotACounter(t *testing.T) {
	t.Parallel()
	builds := 0
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		builds++
		text := a.read("version") + " " + rand.Text() + "x" + strings.Repeat("3x", 20*builds) // a token that always has more of that digit
		a.locally(p, "build", a.run("printf 1.3 >version"))
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(h.Task(command.Read{Name: "state", Script: "printf due"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "due" {
					h.Do(file.Content{Path: a.dir + "/out/app", Body: text + rand.Text()})
				}
				return nil
			})
		})
	})
	a.write("version", "1.2")
	a.expectStale(a.client.Apply(t.Context(), a))
}
