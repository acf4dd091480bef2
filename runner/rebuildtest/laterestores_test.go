package rebuildtest_test

import (
	"encoding/base64"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func lateRescues() map[string]func(h *recipes.Host, body, rescue tasks.Task) {
	return map[string]func(*recipes.Host, tasks.Task, tasks.Task){
		"in After": func(h *recipes.Host, body, rescue tasks.Task) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Try(adding(body)).Rescue(asRole(func(h *recipes.Host) { h.Do(rescue) }))
				return nil
			})
		},
		"between two calls of After": func(h *recipes.Host, body, rescue tasks.Task) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Try(adding(body)).Rescue(asRole(func(h *recipes.Host) {
					h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
						h.Do(rescue)
						return nil
					})
				}))
				return nil
			})
		},
		"deferred": func(h *recipes.Host, body, rescue tasks.Task) {
			resolve := func([]recipes.Answer) (recipes.Resolved, error) { return recipes.Resolved{Task: rescue}, nil }
			h.Try(adding(body)).Rescue(asRole(func(h *recipes.Host) {
				h.Do(recipes.Deferred{Name: "rescue", From: []inventory.Host{h.Host}, Source: "true", Make: resolve})
			}))
		},
		"around After": func(h *recipes.Host, body, rescue tasks.Task) {
			h.Try(adding(body)).Rescue(asRole(func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.Do(rescue)
					return nil
				})
			}))
		},
	}
}

func TestLateRescueFromALateRead(t *testing.T) {
	for name, try := range lateRescues() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			deploy := func(body sh.Script, fallback func(string) string) *artifact {
				return newPatched(t, func(a *artifact, p *recipes.Play, text string) {
					p.AddError(a.onWeb(p, func(h *recipes.Host) {
						h.Do(file.Content{Path: a.dir + "/out/next", Body: text})
						try(h, a.run(body), file.Content{Path: a.dir + "/out/app", Body: fallback(text)})
					}))
				})
			}
			fromFile := func(text string) string { return text }
			deploy("false", fromFile).expectSavedValue("original")
			deploy("true", fromFile).expectNoWarning()
			deploy("false", func(string) string { return "maintenance" }).expectNoWarning()
		})
	}
}

// auditedRestore has a function of After that hrun cannot call again.
type auditedRestore struct {
	*artifact
	work func(a *artifact, h *recipes.Host, text string)

	mu    sync.Mutex
	hosts []string
}

func (r *auditedRestore) Build(p *recipes.Play) error {
	r.locally(p, "patch", r.run(overwrite("patched")))
	text := r.read("config")
	p.AddError(p.On("web", adding(file.Content{Path: r.dir + "/out/next", Body: text})))
	r.onControlNode(p, "restore", func(h *recipes.Host) {
		h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.hosts = append(r.hosts, h.Name)
			r.work(r.artifact, h, text)
			return nil
		})
	})
	return nil
}

func TestUntestableRestoreFromALateRead(t *testing.T) {
	publish := func(a *artifact, text string) tasks.Task { return file.Content{Path: a.dir + "/out/app", Body: text} }
	for name, c := range map[string]struct {
		work  func(*artifact, *recipes.Host, string)
		fails bool
	}{
		"encoded": {func(a *artifact, h *recipes.Host, text string) {
			h.Do(a.run(sh.Cmd("echo", base64.StdEncoding.EncodeToString([]byte(text))) + " | base64 -d >" + unnamedConfig))
		}, true},
		"only on a difference": {func(a *artifact, h *recipes.Host, text string) {
			h.Do(a.run(sh.Cmd("grep", "-q", text, "config") + " || " + overwrite(text)))
		}, true},
		"a rescue": {func(a *artifact, h *recipes.Host, text string) {
			h.Try(adding(file.Content{Path: a.dir + "/config/x"})).Rescue(asRole(func(h *recipes.Host) { h.Do(publish(a, text)) }))
		}, true},
		"a copy": {func(a *artifact, h *recipes.Host, text string) { h.Do(publish(a, text)) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := &auditedRestore{artifact: newArtifact(t, nil), work: c.work}
			r.write("config", "original")
			_, err := r.client.Apply(t.Context(), r)
			if (err != nil) != c.fails || c.fails && !strings.Contains(err.Error(), "cannot call") || len(r.hosts) != 1 {
				t.Errorf("called for %q; error: %v", r.hosts, err)
			}
		})
	}
}

func TestLateRollbackThatStopsTheRunSavesTheOldValues(t *testing.T) {
	t.Parallel()
	a := newPatched(t, func(a *artifact, p *recipes.Play, text string) {
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				token := sh.NewSecret("token-" + text)
				h.Try(adding(a.run("false"))).Rollback(asRole(func(h *recipes.Host) {
					h.Do(command.Run{Name: "set " + token.Reveal(), Script: sh.Cmd("echo", text), Input: token})
				}))
				return nil
			})
			h.Do(file.Content{Path: a.dir + "/out/next", Body: text})
		}))
	})
	message := a.expectError(savedClause).Error()
	a.expectSavedIn(message, "original")
	if strings.Contains(message, "token-") {
		t.Errorf("shows a secret: %s", message)
	}
}

func TestLateRescueThatOnlyTheNewFileAdds(t *testing.T) {
	t.Parallel()
	newPatched(t, func(a *artifact, p *recipes.Play, text string) {
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			h.Do(file.Content{Path: a.dir + "/out/next", Body: text})
			h.After(h.Task(command.Read{Name: "version", Script: "printf original"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout != text {
					h.Try(adding(a.run("false"))).Rescue(adding(a.run("true")))
				}
				return nil
			})
		}))
	}).expectNoWarning()
}
