package rebuildtest_test

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// It must not run in parallel, since the reads of other tests would count.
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
			a := newArtifact(t, stages)
			a.write("dist/app", "echo old >out/app\n")
			a.expectStale(a.client.Apply(t.Context(), a))
			if name == "within After" {
				a.expectShipped(a.client.Apply(t.Context(), a))
				return
			}
			_ = a.expectError(mayBeOld) // the source does not show the path
			a.expectShipped(runner.Result{}, nil)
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

const mayBeOld = "may be out of date: it differs in each Build"

func TestSaltedHashOfAnOldFileFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, nil)
	a.write("password", "old")
	r := hashedPassword{a.dir + "/password", a.dir + "/out/app", a.run("echo new >password")}
	_, err := a.client.Apply(t.Context(), r)
	if !strings.Contains(fmt.Sprint(err), mayBeOld) {
		t.Errorf("error: %v", err)
	}
	_, err = a.client.Apply(t.Context(), r)
	if err != nil {
		t.Errorf("with the same content: %v", err)
	}
}

func TestSaltedHashOfAnUnknownFileFails(t *testing.T) {
	for name, ctx := range map[string]context.Context{"computed path": t.Context(), "no source": withoutSource(t)} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				password := recipes.Must(os.ReadFile(fmt.Sprintf("%s/password", a.dir)))
				return a.onWeb(p, func(h *recipes.Host) {
					h.Do(a.run("echo new >password"))
					h.Do(file.Content{Path: a.dir + "/out/app", Body: fmt.Sprintf("%x", sha256.Sum256(append(password, rand.Text()...)))})
				})
			})
			a.write("password", "old")
			_, err := a.client.Apply(ctx, a)
			if !strings.Contains(fmt.Sprint(err), mayBeOld) {
				t.Errorf("error: %v", err)
			}
		})
	}
}

func TestRandomValueWithoutAnOldFileSucceeds(t *testing.T) {
	token := func(a *artifact) tasks.Task { return file.Content{Path: a.dir + "/token", Body: rand.Text()} }
	for name, stages := range map[string]func(*artifact, *recipes.Play) error{
		"no read": func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) { h.Do(a.run(sh.Script(a.text())), token(a)) })
		},
		"later stage": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "build", a.compile(""))
			return a.onWeb(p, func(h *recipes.Host) { h.Do(a.content(), token(a)) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, stages)
			a.write("dist/app", "old")
			a.expectShipped(a.client.Apply(withoutSource(t), a))
		})
	}
}

// issuedToken is set by a function of After, where hrun cannot take that back.
var issuedToken string

type tokenIssuer struct {
	*artifact
	usesResult bool
}

func (r tokenIssuer) Build(p *recipes.Play) error {
	var prepare recipes.Step
	p.AddError(r.onWeb(p, func(h *recipes.Host) {
		prepare = h.Task(r.run("true"))
		h.After(prepare, func(h *recipes.Host, _ recipes.Result) error {
			issuedToken = rand.Text()
			h.Do(file.Content{Path: r.dir + "/out/app", Body: issuedToken})
			return nil
		})
	}))
	if !r.usesResult || !hasResult(p, prepare) {
		return nil
	}
	return p.On("web", adding(r.run("true")))
}

func TestRandomValueThatAfterKeepsForTheProgram(t *testing.T) {
	for _, usesResult := range []bool{false, true} {
		r := tokenIssuer{newArtifact(t, nil), usesResult}
		_, err := r.client.Apply(t.Context(), r)
		if !strings.Contains(fmt.Sprint(err), "another value than the host") {
			t.Errorf("error: %v", err)
		}
		result, err := r.client.Apply(withoutSource(t), r)
		if err != nil || !strings.Contains(fmt.Sprint(result.Warnings), "has added other work") {
			t.Errorf("without source, the warnings are %q; error: %v", result.Warnings, err)
		}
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
