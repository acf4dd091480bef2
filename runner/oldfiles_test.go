package runner_test

import (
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

func (a *artifact) expectWarning(result runner.Result, text string) {
	a.t.Helper()
	if !strings.Contains(fmt.Sprint(result.Warnings), text) {
		a.t.Errorf("the warnings are %q, want one with %q", result.Warnings, text)
	}
}

func (a *artifact) expectFile(name, want string) {
	a.t.Helper()
	if got := a.read(name); got != want {
		a.t.Errorf("%s has %q, want %q", name, got, want)
	}
}

func adding(all ...tasks.Task) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		for _, t := range all {
			h.Task(t)
		}
		return nil
	}
}

func TestOldLocalFileCountsOnlyIfItsStepIsNeeded(t *testing.T) {
	trigger := func(a *artifact) tasks.Task { return file.Content{Path: a.dir + "/quiet"} }
	for name, role := range map[string]func(*artifact, *recipes.Host){
		"Rescue": func(a *artifact, h *recipes.Host) {
			h.Try(adding(command.Run{Name: "test", Script: "test -e quiet", Directory: a.dir})).Rescue(adding(a.content()))
		},
		"IfChanged": func(a *artifact, h *recipes.Host) {
			cause := h.Task(trigger(a))
			h.Task(a.content()).IfChanged(cause)
		},
		"flushed handler": func(a *artifact, h *recipes.Host) {
			h.Task(trigger(a)).Notify(h.Handler("announce", command.Action{Script: sh.Cmd("echo", a.read("dist/app"))}))
			h.Flush()
		},
		"handler": func(a *artifact, h *recipes.Host) {
			h.Task(trigger(a)).Notify(h.Handler("announce", command.Action{Script: sh.Cmd("echo", a.read("dist/app"))}))
		},
	} {
		for _, needed := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", needed: ", needed), func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					return a.onWeb(p, func(h *recipes.Host) {
						h.Do(a.compile("cp dist/app out/app"))
						role(a, h)
					})
				})
				a.write("dist/app", "old")
				expect := a.expectStale
				if !needed {
					a.write("quiet", "")
					expect = a.expectShipped
				}
				expect(a.client.Apply(t.Context(), a))
			})
		}
	}
}

func TestLocalFileThatALaterStageWritesBackIsSaved(t *testing.T) {
	for name, restore := range map[string]func(a *artifact, path string) tasks.Task{
		"Content": func(a *artifact, path string) tasks.Task { return file.Content{Path: path, Body: a.read("config")} },
		"Secret": func(a *artifact, path string) tasks.Task {
			return file.Secret{Path: path, Body: sh.NewSecret(a.read("config"))}
		},
		"Upload": func(_ *artifact, path string) tasks.Task {
			return file.Upload{Path: path, Source: recipes.Must(file.Local(path))}
		},
	} {
		for _, delegated := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", delegated: ", delegated), func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					original := restore(a, a.dir+"/config")
					a.locally(p, "patch", a.run("echo patched >config"))
					a.locally(p, "build", a.compile(""))
					p.AddError(a.ship(p))
					if delegated {
						return a.onWeb(p, func(h *recipes.Host) { h.Task(original).On(recipes.ControlNode(p.Inventory)) })
					}
					a.locally(p, "restore", original)
					return nil
				})
				a.write("config", "unpatched")
				a.write("dist/app", "old")
				_, err := a.client.Apply(t.Context(), a)
				_, saved, _ := strings.Cut(fmt.Sprint(err), "/config is saved in ")
				saved, _, _ = strings.Cut(saved, ";")
				defer func() { _ = os.Remove(saved) }() // it may be missing
				if got, _ := os.ReadFile(saved); string(got) != "unpatched" {
					t.Errorf("the copy has %q; error: %v", got, err)
				}
				a.expectFile("config", "patched\n")
			})
		}
	}
}

func TestLocalFileThatNoRollbackWritesBack(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		original := file.Content{Path: a.dir + "/dist/app", Body: a.read("dist/app")}
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) { h.Try(adding(a.upload(h))).Rollback(adding(original)) })
	})
	a.write("dist/app", "old")
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestLocalFileThatIsWrittenBackAsTheErrorAdvises(t *testing.T) {
	t.Parallel()
	var original file.Content
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile("printf patched >config; printf ' new ' >key"))
		a.locally(p, "restore", original)
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(h.Task(a.upload(h)), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(file.Content{Path: a.dir + "/key", Body: strings.TrimSpace(a.read("key"))})
				return nil
			})
		})
	})
	for _, name := range []string{"config", "key", "dist/app"} {
		a.write(name, "old")
	}
	original = file.Content{Path: a.dir + "/config", Body: a.read("config")}
	a.expectShipped(a.client.Apply(t.Context(), a))
	a.expectFile("config", "old")
	a.expectFile("key", "new")
}

func TestLocalFileThatAllHostsGetAtItsOwnPath(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.run("printf new >dist/app"))
		return p.On("all", adding(file.Content{Path: a.dir + "/dist/app", Body: a.read("dist/app")}))
	})
	a.write("dist/app", "old")
	recipes.Must(a.client.Apply(t.Context(), a))
	a.expectFile("dist/app", "new")
}

func TestLocalFileInARescueOfALaterStage(t *testing.T) {
	sections := map[string]func(recipes.Block, recipes.RoleFunc) recipes.Block{"Rescue": recipes.Block.Rescue, "Rollback": recipes.Block.Rollback}
	for health, runs := range map[sh.Script]bool{"true": false, "false": true} {
		for name, section := range sections {
			t.Run(fmt.Sprint(name, " after ", health), func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					a.locally(p, "build", a.compile(""))
					p.AddError(a.onWeb(p, func(h *recipes.Host) {
						section(h.Try(adding(command.Read{Name: "health", Script: health})), adding(a.content()))
					}))
					p.Stages[1].MaxFail = recipes.Hosts(0)
					return nil
				})
				a.write("dist/app", "old")
				result, err := a.client.Apply(t.Context(), a)
				fails := runs && name == "Rollback"
				if (err != nil) != fails || strings.Contains(fmt.Sprint(result.Warnings), "needs their old content") != runs {
					t.Errorf("warnings: %q; error: %v", result.Warnings, err)
				}
			})
		}
	}
}

func TestOldLocalFileInAlwaysIsNamed(t *testing.T) {
	t.Parallel()
	var previous tasks.Task
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return a.onWeb(p, func(h *recipes.Host) { h.Try(adding(a.run("echo next >dist/app"))).Always(adding(previous)) })
	})
	a.write("dist/app", a.version)
	previous = a.upload(nil)
	result, err := a.client.Apply(t.Context(), a)
	a.expectShipped(result, err)
	a.expectWarning(result, "out/app sends a local file as it was")
}
