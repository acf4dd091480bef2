package rebuildtest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestRecipeThatRemovesALocalFile(t *testing.T) {
	for _, c := range []struct {
		stages string // separated by commas
		fails  bool
	}{
		{"compile ship remove", true},
		{"compile late remove", true},
		{"compile remove, ship", true},
		{"remove, compile, ship", true},
		{"compile remove, script", true},
		{"compile remove, yaml", true},
		{"compile remove, handler", true},
		{"ship, touch remove, touch", false},
		{"ship remove", false},
		{"late remove", false},
		{"remove, ship", false},
		{"compile, ship, remove", false},
		{"compile, touch upload remove", false},
		{"compile, ship, touch remove", false},
		{"touch remove, restore compile, upload", false},
	} {
		t.Run(c.stages, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				// The helpers in other test files would count as unknown code.
				recipes.Must(os.ReadFile(a.dir + "/input"))
				run := func(script sh.Script) tasks.Task {
					return command.Run{Name: "script", Script: script, Directory: a.dir}
				}
				for stage := range strings.SplitSeq(c.stages, ",") {
					app := a.content()
					text := string(recipes.Must(os.ReadFile(a.dir + "/dist/app")))
					steps := map[string]tasks.Task{
						"compile": run(sh.Cmd("echo", a.version) + " >dist/app"),
						"touch":   run("touch other"),
						"remove":  file.Absent{Path: a.dir + "/input"},
						"restore": run("touch input"),
						"upload":  file.Upload{Path: a.dir + "/out/app", Source: recipes.Must(file.Local(a.dir + "/dist/app"))},
					}
					p.AddError(a.onWeb(p, func(h *recipes.Host) {
						for name := range strings.FieldsSeq(stage) {
							switch name {
							case "ship":
								h.Task(app)
							case "late":
								shipWithoutSource(h, app)
							case "script":
								h.Task(a.run(sh.Cmd("touch", "out/app", text)))
							case "yaml":
								playbook.Task(h, fmt.Sprintf("copy: {content: %q, dest: %q}", text, a.dir+"/out/app"))
							case "handler":
								publish := playbook.Handler(h, fmt.Sprintf("{name: publish, command: %q}", "echo "+text))
								h.DoThen(run("true"), publish)
							default:
								h.Task(steps[name])
							}
						}
					}))
				}
				return nil
			})
			a.write("input", "")
			a.write("dist/app", a.version)
			if strings.Contains(c.stages, "compile") {
				a.version = "two"
			}
			result, err := a.client.Apply(t.Context(), a)
			if !c.fails {
				a.expectShipped(result, err)
			} else if !strings.Contains(fmt.Sprint(err), " on web may be out of date") || strings.Contains(err.Error(), "playbook/task.go") {
				t.Errorf("error: %v", err)
			}
		})
	}
}

func TestUploadWhoseLocalFileIsGone(t *testing.T) {
	for name, c := range map[string]struct {
		before, after sh.Script
		fails         bool
	}{
		"changed and moved before it": {"echo two >dist/app; mv dist/app archive", "true", true},
		"only removed before it":      {"rm dist/app", "true", false},
		"removed after it":            {"echo two >other", "rm dist/app", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				return p.On("web", adding(a.run(c.before), a.upload(nil), a.run(c.after)))
			})
			a.write("dist/app", a.version)
			if c.fails {
				_ = a.expectError("out/app on web may be out of date")
				return
			}
			a.expectShipped(a.client.Apply(t.Context(), a))
		})
	}
}
