package rebuildtest_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// breaksOff waits first, since the clock of a file system may lag by some milliseconds.
const breaksOff sh.Script = "sleep 0.05; echo half >dist/app; false"

func (a *artifact) tree(*recipes.Host) tasks.Task {
	return file.Tree{Path: a.dir + "/out", Entries: recipes.Must(file.Entries(os.DirFS(a.dir + "/dist")))}
}

func (a *artifact) expectHeldBack() {
	a.t.Helper()
	result, err := a.client.Apply(a.t.Context(), a)
	_, stopped := errors.AsType[*runner.StoppedError](result.Hosts["web"].Err)
	if !stopped || runner.ExitCode(err) != 2 {
		a.t.Errorf("web has the error %v, and the run %v", result.Hosts["web"].Err, err)
	}
	a.expectWarning(result, "local files that may be incomplete")
	a.expectFile("out/app", "good")
}

func TestFilesOfAFailedBuildAreNotShipped(t *testing.T) {
	sends := map[string]func(*artifact, *recipes.Host) tasks.Task{
		"upload":  (*artifact).upload,
		"tree":    (*artifact).tree,
		"content": func(a *artifact, _ *recipes.Host) tasks.Task { return a.content() },
	}
	builds := map[string]func(*artifact, *recipes.Play){
		"breaks off": func(a *artifact, p *recipes.Play) { a.locally(p, "build", a.run(breaksOff)) },
		"fails its tests": func(a *artifact, p *recipes.Play) {
			a.locally(p, "build", a.run(breaksOff+" || true"))
			a.locally(p, "test", command.Read{Name: "test", Script: "false"})
		},
		"is delegated": func(a *artifact, p *recipes.Play) {
			p.Stage("build", recipes.Must(p.Inventory.Match("control")), recipes.RoleFunc(func(h *recipes.Host) error {
				h.Task(a.run(breaksOff)).On(recipes.ControlNode(p.Inventory))
				return nil
			}))
		},
	}
	for how, build := range builds {
		for name, send := range sends {
			for _, existed := range []bool{true, false} {
				t.Run(fmt.Sprint(how, ", ", name, ", existed: ", existed), func(t *testing.T) {
					t.Parallel()
					a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
						build(a, p)
						return a.onWeb(p, func(h *recipes.Host) { h.Do(send(a, h)) })
					})
					a.write("out/app", "good")
					if existed {
						a.write("dist/app", "good")
					}
					a.expectHeldBack()
					if name != "content" { // the second build writes the same, so only the path shows it
						a.expectHeldBack()
					}
				})
			}
		}
	}
}

func TestRunAfterAFailedBuildShips(t *testing.T) {
	t.Parallel()
	build := breaksOff
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.run(build))
		return a.ship(p)
	})
	a.write("out/app", "good")
	a.expectHeldBack()
	build = "echo one >dist/app"
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestFailedBuildDoesNotReachLateWork(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, nil)
	a.write("dist/app", "good")
	a.write("out/app", "good")
	_, err := a.client.Apply(t.Context(), afterFailedTests{a})
	if runner.ExitCode(err) != 2 {
		t.Errorf("error: %v", err)
	}
	a.expectFile("out/app", "good")
}

type afterFailedTests struct{ *artifact }

func (r afterFailedTests) Build(p *recipes.Play) error {
	addBuildStage(r.artifact, p)
	r.locally(p, "test", command.Read{Name: "test", Script: "false"})
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		source := recipes.Must(file.Local(r.dir + "/dist/app"))
		h.After(h.Task(command.Read{Name: "state", Script: "printf due"}), func(h *recipes.Host, result recipes.Result) error {
			if result.Stdout == "due" {
				h.Do(file.Upload{Path: r.dir + "/out/app", Source: source})
			}
			return nil
		})
		return nil
	}))
}

func TestRunGoesOnAfterALocalFailure(t *testing.T) {
	for name, stages := range map[string]func(*artifact, *recipes.Play) error{
		"that leaves the file alone": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "announce", a.run("cat dist/app >log; false"))
			return a.ship(p)
		},
		"before a random value": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "announce", a.run("false"))
			return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/app", Body: "one " + rand.Text()}) })
		},
		"once the file is shipped": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "build", a.run("echo next >dist/app"))
			err := a.onWeb(p, func(h *recipes.Host) { h.Do(a.upload(h)) })
			a.locally(p, "announce", a.run("false"))
			return errors.Join(err, a.onWeb(p, func(h *recipes.Host) { h.Do(a.run("echo one >out/app")) }))
		},
		"whose result the recipe has asked for": func(a *artifact, p *recipes.Play) error {
			var build recipes.Step
			p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
				build = h.Task(a.run("echo one report >dist/app; false"))
				return nil
			}))
			_, known := p.Result(build)
			if !known {
				return nil
			}
			return a.ship(p)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, stages)
			a.write("dist/app", "one")
			a.write("out/app", "old")
			_, err := a.client.Apply(t.Context(), a)
			if got := a.read("out/app"); runner.ExitCode(err) != 2 || !strings.HasPrefix(got, "one") {
				t.Errorf("the host has %q; error: %v", got, err)
			}
		})
	}
}

func TestFailedBuildForOneHostSparesTheOthers(t *testing.T) {
	for _, current := range []bool{false, true} {
		t.Run(fmt.Sprint("current: ", current), func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				sign := recipes.RoleFunc(func(h *recipes.Host) error {
					switch {
					case h.Name == "bad":
						h.Task(a.run("echo half >dist/bad; false")).On(recipes.ControlNode(p.Inventory))
					case !current:
						h.Task(a.run("echo one >dist/good")).On(recipes.ControlNode(p.Inventory))
					}
					return nil
				})
				send := recipes.RoleFunc(func(h *recipes.Host) error {
					h.Do(file.Upload{Path: a.dir + "/out/" + h.Name, Source: recipes.Must(file.Local(a.dir + "/dist/" + h.Name))})
					return nil
				})
				p.Stage("sign", recipes.Must(p.Inventory.Match("bad,good")), sign)
				return p.On("bad,good", send)
			})
			a.client = runner.New(clientHosts(t, "control", "bad", "good"), runner.Options{})
			a.write("dist/bad", "old")
			a.write("dist/good", "old")
			if current {
				a.write("dist/good", "one\n")
			}
			_, err := a.client.Apply(t.Context(), a)
			if runner.ExitCode(err) != 2 {
				t.Errorf("error: %v", err)
			}
			a.expectFile("out/good", "one\n")
		})
	}
}
