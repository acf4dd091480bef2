package rebuildtest_test

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unnamedConfig is the file "config", in a way that hrun cannot read from a script.
const unnamedConfig = `"$(echo gifnoc | tr gifnoc config)"`

func (a *artifact) onControlNode(p *recipes.Play, stage string, role func(*recipes.Host)) {
	p.Stage(stage, []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(role))
}

func (a *artifact) expectNoWarning() {
	a.t.Helper()
	result, err := a.client.Apply(a.t.Context(), a)
	if err != nil || len(result.Warnings) > 0 {
		a.t.Errorf("warnings: %q; error: %v", result.Warnings, err)
	}
}

// newPatched returns a recipe that changes its config from "original" to "patched", and then reads it.
func newPatched(t *testing.T, then func(a *artifact, p *recipes.Play, text string)) *artifact {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "patch", a.run("printf patched >next; touch -t 200001010000 next; mv next "+unnamedConfig))
		then(a, p, a.read("config"))
		return nil
	})
	a.write("config", "original")
	return a
}

func overwrite(text string) sh.Script { return sh.Cmd("printf", text) + " >" + unnamedConfig }

func TestRestoreFromALateReadFails(t *testing.T) {
	for name, restore := range map[string]func(a *artifact, h *recipes.Host, text string){
		"two steps": func(a *artifact, h *recipes.Host, text string) {
			h.Do(file.Content{Path: a.dir + "/next", Body: text}, a.run("mv next "+unnamedConfig))
		},
		"computed path": func(a *artifact, h *recipes.Host, text string) { h.Do(a.run(overwrite(text))) },
		"another format": func(a *artifact, h *recipes.Host, text string) {
			h.Do(file.Content{Path: a.dir + "/config", Body: "[" + text + "]"})
		},
		"handler": func(a *artifact, h *recipes.Host, text string) {
			h.DoThen(a.run("true"), h.Handler("restore", command.Action{Script: sh.Lines(sh.Cmd("cd", a.dir), overwrite(text))}))
		},
		"YAML": func(a *artifact, h *recipes.Host, text string) {
			playbook.Task(h, fmt.Sprintf(`copy: {content: %s, dest: "%s/{{ 'config' }}"}`, text, a.dir))
		},
		"After": func(a *artifact, h *recipes.Host, text string) {
			h.After(h.Task(a.run("true")), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(file.Content{Path: a.dir + "/config", Body: text})
				return nil
			})
		},
		"After, for the real result": func(a *artifact, h *recipes.Host, text string) {
			never := h.Task(command.Read{Name: "nothing", Script: "true"})
			h.Task(a.run(sh.Cmd("echo", text))).IfChanged(never) // this needs a new build
			h.After(h.Task(command.Read{Name: "ask", Script: "printf yes"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "yes" {
					h.Do(file.Content{Path: a.dir + "/config", Body: text})
				}
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newPatched(t, func(a *artifact, p *recipes.Play, text string) {
				a.onControlNode(p, "restore", func(h *recipes.Host) { restore(a, h, text) })
			}).expectSavedValue("original")
		})
	}
}

func TestRestoreFromALateReadFailsWhereverItRuns(t *testing.T) {
	for name, stages := range map[string]func(*artifact, *recipes.Play, string){
		"two stages": func(a *artifact, p *recipes.Play, text string) {
			a.locally(p, "prepare", file.Content{Path: a.dir + "/next", Body: text})
			a.locally(p, "restore", a.run("mv next "+unnamedConfig))
		},
		"after two changes": func(a *artifact, p *recipes.Play, _ string) {
			a.locally(p, "build", a.run("printf twice >config; touch -t 200001010000 config"))
			a.locally(p, "restore", a.run(overwrite(a.read("config"))))
		},
		"another local host": func(a *artifact, p *recipes.Play, text string) {
			p.AddError(p.On("web", adding(a.run(overwrite(text)))))
		},
		"one value, on another local host": func(a *artifact, p *recipes.Play, _ string) {
			a.locally(p, "build", a.run("printf ' more' >>config"))
			p.AddError(p.On("web", adding(a.run(sh.Cmd("sed", "-i", "s/^[a-z]*/"+strings.Fields(a.read("config"))[0]+"/")+" "+unnamedConfig))))
		},
		"a rescue in YAML": func(a *artifact, p *recipes.Play, text string) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				h.Try(adding(a.run("false"))).Rescue(asRole(func(h *recipes.Host) { playbook.Task(h, "command: echo "+text) }))
			}))
		},
		"several hosts": func(a *artifact, p *recipes.Play, text string) {
			p.AddError(p.On("all", adding(a.run(overwrite(text)))))
		},
		"delegated": func(a *artifact, p *recipes.Play, text string) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) { h.Task(a.run(overwrite(text))).On(recipes.ControlNode(p.Inventory)) }))
		},
		"delegated in YAML": func(a *artifact, p *recipes.Play, text string) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				playbook.Task(h, fmt.Sprintf("{copy: {content: %s, dest: %q}, delegate_to: control}", text, a.dir+"/config"))
			}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newPatched(t, stages).expectSavedValue("original")
		})
	}
}

func TestRestoreOfALargeFileFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "patch", a.run("head -c 1100000 /dev/zero >config"))
		a.onControlNode(p, "restore", func(h *recipes.Host) {
			h.Do(file.Content{Path: a.dir + "/next", Body: a.read("config")}, a.run("mv next "+unnamedConfig))
		})
		return nil
	})
	original := strings.Repeat("\xff", 1100001)
	a.write("config", original)
	a.expectSavedValue(original)
}

func TestRestoreOfAFileThatCannotBeFoundFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		dir := base64.StdEncoding.EncodeToString([]byte(a.dir))
		a.locally(p, "patch", command.Run{Name: "patch", Script: `cd "$(echo ` + sh.Script(dir) + ` | base64 -d)" && ` + overwrite("patched")})
		text := a.read("config")
		a.onControlNode(p, "restore", func(h *recipes.Host) {
			playbook.Task(h, fmt.Sprintf("copy: {content: %s, dest: %q}", text, a.dir+"/config"))
		})
		return nil
	})
	a.write("config", "original")
	a.expectSavedValue("original")
}

func TestRestoreOfAnEncodedFileFails(t *testing.T) {
	t.Parallel()
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	a := newPatched(t, func(a *artifact, p *recipes.Play, text string) {
		a.locally(p, "restore", a.run(sh.Cmd("echo", encode(text))+" | base64 -d >"+unnamedConfig))
	})
	a.expectSavedValue(encode("original"))
	a.expectNoWarning()
}

func TestLocalScriptThatLeavesItsFileAloneKeepsTheOldValues(t *testing.T) {
	for name, value := range map[string]func(string) string{
		"text":   strings.ToUpper,
		"size":   func(text string) string { return fmt.Sprint(len(text), "bytes") },
		"digest": func(text string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(text))) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newPatched(t, func(a *artifact, p *recipes.Play, text string) {
				a.locally(p, "tag", a.run(sh.Cmd("printf", value(text))+" >out/app"))
			})
			result := recipes.Must(a.client.Apply(t.Context(), a))
			a.expectFile("out/app", value("patched"))
			a.expectSavedIn(strings.Join(result.Warnings, ";"), value("original"))
		})
	}
}

func TestLateReadThatRestoresNothing(t *testing.T) {
	for name, stages := range map[string]func(*artifact, *recipes.Play, string){
		"a copy": func(a *artifact, p *recipes.Play, text string) {
			a.locally(p, "publish", file.Content{Path: a.dir + "/out/app", Body: text})
		},
		"the control node makes a host's file again": func(a *artifact, p *recipes.Play, text string) {
			p.AddError(p.On("web", adding(a.run(sh.Cmd("printf", text)+" >out/app"))))
			a.locally(p, "build again", a.run(overwrite("patched")))
		},
		"a deployment to the control node": func(a *artifact, p *recipes.Play, text string) {
			p.AddError(p.On("control", asRole(func(h *recipes.Host) {
				restart := h.Handler("restart", command.Action{Script: "env true"})
				h.DoThen(file.Content{Path: a.dir + "/out/app", Body: text}, restart)
			})))
		},
		"a test and a cleanup": func(a *artifact, p *recipes.Play, text string) {
			a.onControlNode(p, "test", func(h *recipes.Host) { h.Do(command.Read{Name: "test", Script: sh.Cmd("echo", text)}) })
			a.locally(p, "clean", file.Absent{Path: a.dir + "/config"})
		},
		"the rollback of another block": func(a *artifact, p *recipes.Play, text string) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				h.Try(adding(a.run("false"))).Rescue(adding(a.run("true")))
				h.Try(adding(a.run(":"))).Rollback(asRole(func(h *recipes.Host) { h.Do(a.run(sh.Cmd("echo", text))) }))
			}))
		},
		"a time and a random value": func(a *artifact, p *recipes.Play, _ string) {
			a.locally(p, "build again", a.run(overwrite("patched")+"; "+sh.Cmd("echo", rand.Text(), time.Now().Format("05s"))))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newPatched(t, stages).expectNoWarning()
		})
	}
}

func TestResultConfirmsTheNewContent(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		var build recipes.Step
		a.onControlNode(p, "build", func(h *recipes.Host) { build = h.Task(a.run(overwrite("new"))) })
		_, known := p.Result(build)
		if known {
			a.locally(p, "build again", a.run(overwrite(a.read("config"))))
		}
		return nil
	})
	a.write("config", "old")
	a.expectNoWarning()
	a.expectFile("config", "new")
}

func TestHandlerOfARescueFromALateRead(t *testing.T) {
	t.Parallel()
	deploy := func(body sh.Script) *artifact {
		return newPatched(t, func(a *artifact, p *recipes.Play, text string) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				revert := h.Handler("revert", command.Action{Script: sh.Cmd("echo", text)})
				h.Try(adding(a.run(body))).Rescue(asRole(func(h *recipes.Host) { h.DoThen(a.run(":"), revert) }))
			}))
		})
	}
	deploy("false").expectSavedValue("original")
	deploy("true").expectNoWarning()
}
