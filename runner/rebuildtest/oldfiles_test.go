package rebuildtest_test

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
		"Tree": func(a *artifact, _ string) tasks.Task {
			return file.Tree{Path: a.dir, Entries: []file.Entry{{Name: "config", Body: a.read("config")}}}
		},
		"Line": func(a *artifact, path string) tasks.Task {
			return file.Line{Path: path, Match: "patched", Line: strings.TrimSpace(a.read("config"))}
		},
		"script": func(a *artifact, _ string) tasks.Task {
			return a.run(sh.Cmd("printf", "%s", a.read("config")) + " >next; mv next config")
		},
		"script with a guard": func(a *artifact, _ string) tasks.Task {
			text := sh.Cmd("printf", "%s", a.read("config"))
			return command.Command{Name: "restore", Directory: a.dir, Script: text + " >config", Unless: text + " | cmp - config"}
		},
	} {
		for _, where := range []string{"own stage", "delegated", "one of two hosts"} {
			t.Run(name+", "+where, func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					a.locally(p, "patch", a.run("echo patched >config"))
					a.locally(p, "build", a.compile("echo patched twice >config"))
					p.AddError(a.ship(p))
					original := restore(a, a.dir+"/config")
					switch where {
					case "delegated":
						return a.onWeb(p, func(h *recipes.Host) { h.Task(original).On(recipes.ControlNode(p.Inventory)) })
					case "one of two hosts":
						return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
							h.Do(map[string]tasks.Task{"web": original, "control": file.Directory{Path: a.dir + "/out"}}[h.Name])
							return nil
						}))
					}
					a.locally(p, "restore", original)
					return nil
				})
				a.write("config", "unpatched")
				a.write("dist/app", "old")
				a.expectSaved("unpatched")
				a.expectFile("config", "patched twice\n")
			})
		}
	}
}

// expectSaved applies a recipe that writes its config back.
func (a *artifact) expectSaved(want string) {
	a.t.Helper()
	_, err := a.client.Apply(a.t.Context(), a)
	message := fmt.Sprint(err)
	_, saved, _ := strings.Cut(message, "/config is saved in ")
	saved, _, _ = strings.Cut(saved, ";")
	defer func() { _ = os.Remove(saved) }() // it may be missing
	if got, _ := os.ReadFile(saved); string(got) != want {
		a.t.Errorf("the copy has %q; the run says: %s", got, message)
	}
}

func TestLocalFileThatARollbackWritesBackIsSaved(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "patch", a.run("echo patched >config"))
		restore := a.run(sh.Cmd("echo", a.read("config")) + " >config")
		p.AddError(a.onWeb(p, func(h *recipes.Host) { h.Try(adding(a.run("false"))).Rollback(adding(restore)) }))
		p.Stages[1].MaxFail = recipes.Hosts(0)
		return nil
	})
	a.write("config", "unpatched")
	a.expectSaved("unpatched")
}

func TestLocalFileIsSavedIfTheRunFailsBeforeItsWriteBack(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "patch", a.run("echo patched >config"))
		a.locally(p, "build", a.run("false"))
		a.locally(p, "restore", file.Content{Path: a.dir + "/config", Body: a.read("config")})
		return nil
	})
	a.write("config", "unpatched")
	a.expectSaved("unpatched")
}

func TestLocalFileThatAScriptOnlyUses(t *testing.T) {
	for script, fails := range map[sh.Script]bool{
		"chmod 600 config":        false,
		": >config":               false,
		"rm config":               false,
		"echo more >>config":      false,
		"sed -i s/e/x/ config":    false,
		"exit 1; echo no >config": true,
	} {
		t.Run(string(script), func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.locally(p, "build", a.run("echo new >config"))
				a.locally(p, "publish", a.run(sh.Cmd("printf", a.read("config"))+" >out/app; "+script))
				return nil
			})
			a.write("config", "old")
			a.write("out/app", "old")
			_, err := a.client.Apply(t.Context(), a)
			if (err != nil) != fails || strings.Contains(fmt.Sprint(err), "writes back") {
				t.Errorf("error: %v", err)
			}
			a.expectFile("out/app", "new\n")
		})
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
				if runs {
					a.expectSavedValue("old")
				} else {
					a.expectNoWarning()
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
