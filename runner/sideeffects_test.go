package runner_test

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unreportedScripts are the ways to run a script on the control node that report no change.
func unreportedScripts() map[string]func(*artifact, *recipes.Play, sh.Script) {
	return map[string]func(*artifact, *recipes.Play, sh.Script){
		"a read": func(a *artifact, p *recipes.Play, script sh.Script) {
			a.locally(p, "build", command.Read{Name: "build", Script: script})
		},
		"a read on a managed host": func(_ *artifact, p *recipes.Play, script sh.Script) {
			p.AddError(p.On("control", adding(command.Read{Name: "build", Script: script})))
		},
		"a delegated read in After": func(a *artifact, p *recipes.Play, script sh.Script) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.Task(command.Read{Name: "build", Script: script}).On(recipes.ControlNode(p.Inventory))
					return nil
				})
			}))
		},
		"a lookup": func(a *artifact, p *recipes.Play, script sh.Script) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				playbook.Task(h, `debug: {msg: "{{ lookup('pipe', script) }}"}`, vars.Named("script", string(script)))
			}))
		},
	}
}

func (a *artifact) writing(text string) sh.Script {
	return sh.Cmd("printf", text) + " >" + sh.Word(a.dir+"/dist/app")
}

func TestFileThatAnUnreportedScriptWritesIsNotSentOld(t *testing.T) {
	for name, run := range unreportedScripts() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				run(a, p, a.writing("new"))
				return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")}))
			})
			a.write("dist/app", "old")
			err := plainApply(a)
			if !strings.Contains(fmt.Sprint(err), "no task has reported that") || !a.lacks("out/app") {
				t.Fatalf("the host lacks the file: %t; error: %v", a.lacks("out/app"), err)
			}
			err = plainApply(a)
			if got := a.read("out/app"); err != nil || got != "new" {
				t.Errorf("after the next run, the host has %q; error: %v", got, err)
			}
		})
	}
}

func TestUnreportedScriptFailsTheRunForItsOwnStage(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) {
			h.Task(command.Read{Name: "build", Script: a.writing("new")}).On(recipes.ControlNode(p.Inventory))
			h.Do(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app")})
		})
	})
	a.write("dist/app", "old")
	a.write("out/app", "old")
	err := plainApply(a)
	if !strings.Contains(fmt.Sprint(err), "no task has reported that") {
		t.Errorf("error: %v", err)
	}
}

func TestUnreportedScriptThatWritesNothingIsHarmless(t *testing.T) {
	for name, run := range unreportedScripts() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				run(a, p, "true")
				return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: a.read("dist/app") + " " + rand.Text()}))
			})
			a.write("dist/app", "same")
			result, err := a.client.Apply(t.Context(), a)
			if got := a.read("out/app"); err != nil || len(result.Warnings) > 0 || !strings.HasPrefix(got, "same ") {
				t.Errorf("the host has %q; warnings: %q; error: %v", got, result.Warnings, err)
			}
		})
	}
}

func TestUnreportedScriptIsNotBlamedForAnEarlierChange(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		count := a.read("dist/count") + "1"
		a.locally(p, "count", file.Content{Path: a.dir + "/dist/count", Body: count})
		a.locally(p, "ask", command.Read{Name: "ask", Script: "true"})
		return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: count}))
	})
	a.write("dist/count", "1")
	err := plainApply(a)
	if got := a.read("out/app"); err != nil || got != "11" {
		t.Errorf("the host has %q; error: %v", got, err)
	}
}
