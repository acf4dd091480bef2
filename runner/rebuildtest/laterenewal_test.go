package rebuildtest_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// afterBuild adds its own stages, since the early reads in other test files would count.
type afterBuild struct {
	*artifact
	role func(*artifact, *recipes.Host)
}

func (r afterBuild) Build(p *recipes.Play) error {
	addBuildStage(r.artifact, p)
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		r.role(r.artifact, h)
		return nil
	}))
}

func addBuildStage(a *artifact, p *recipes.Play) {
	p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(command.Run{Name: "build", Script: "mkdir -p dist; " + sh.Cmd("echo", a.version) + " >dist/app", Directory: a.dir})
		return nil
	}))
}

// It must not run in parallel, since the reads of other tests would count.
func TestLateWorkGetsAFileThatIsReadAfterItsStage(t *testing.T) {
	due := command.Read{Name: "state", Script: "printf due"}
	var updated struct {
		sync.Mutex
		hosts []string
	}
	for name, role := range map[string]func(*artifact, *recipes.Host){
		"upload for one output": func(a *artifact, h *recipes.Host) {
			source := recipes.Must(file.Local(a.dir + "/dist/app"))
			h.After(h.Task(due), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "due" {
					h.Do(file.Upload{Path: a.dir + "/out/app", Source: source})
				}
				return nil
			})
		},
		"unless installed": func(a *artifact, h *recipes.Host) {
			want := string(recipes.Must(os.ReadFile(a.dir + "/dist/app")))
			h.After(h.Task(a.run("cat out/app || true")), func(h *recipes.Host, r recipes.Result) error {
				if strings.TrimSpace(r.Stdout) != strings.TrimSpace(want) {
					h.Do(a.upload(h))
				}
				return nil
			})
		},
		"deferred": func(a *artifact, h *recipes.Host) {
			text := string(recipes.Must(os.ReadFile(a.dir + "/dist/app")))
			h.Do(recipes.Deferred{Name: "app", From: []inventory.Host{h.Host}, Source: "true", Make: func([]recipes.Answer) (recipes.Resolved, error) {
				return recipes.Resolved{Task: file.Content{Path: a.dir + "/out/app", Body: text}}, nil
			}})
		},
		"with a side effect": func(a *artifact, h *recipes.Host) {
			text := string(recipes.Must(os.ReadFile(a.dir + "/dist/app")))
			h.After(h.Task(due), func(h *recipes.Host, _ recipes.Result) error {
				updated.Lock()
				defer updated.Unlock()
				updated.hosts = append(updated.hosts, h.Name)
				h.Do(file.Content{Path: a.dir + "/out/app", Body: text})
				return nil
			})
		},
	} {
		deploy := func(ctx context.Context, t *testing.T) {
			a := newArtifact(t, nil)
			for _, a.version = range []string{"one", "two", "two"} {
				a.expectShipped(a.client.Apply(ctx, afterBuild{a, role}))
			}
		}
		t.Run(name, func(t *testing.T) { deploy(t.Context(), t) })
		t.Run(name+", without source", func(t *testing.T) { deploy(withoutSource(t), t) })
	}
}

// It must not run in parallel either.
func TestCheckAfterABuildStageWithoutSource(t *testing.T) {
	for _, collects := range []bool{false, true} {
		r := &auditedRelease{artifact: newArtifact(t, nil)}
		role := func(a *artifact, h *recipes.Host) {
			want := a.read("dist/app")
			h.After(h.Task(command.Read{Name: "version", Script: "echo one"}), func(h *recipes.Host, got recipes.Result) error {
				if got.Stdout != want {
					return errors.New("the host has " + got.Stdout)
				}
				if collects {
					r.shipped = append(r.shipped, h.Name)
				}
				return nil
			})
		}
		for range 2 { // the second build changes nothing
			result, err := r.client.Apply(withoutSource(t), auditedBuild{afterBuild{r.artifact, role}, r})
			if err != nil || !collects && len(result.Warnings) > 0 {
				t.Errorf("collects: %t; warnings: %q; error: %v", collects, result.Warnings, err)
			}
		}
	}
}

// auditedBuild shows hrun the struct with a lock that has the results.
type auditedBuild struct {
	afterBuild
	audit *auditedRelease
}

func TestErrorBeforeTheBuildStageNamesIt(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		addBuildStage(a, p)
		return json.Unmarshal(recipes.Must(os.ReadFile(a.dir+"/dist/app")), new(string))
	})
	_, err := runner.New(clientHosts(t, "control", "web"), runner.Options{Limit: "web"}).Apply(t.Context(), a)
	if !strings.Contains(fmt.Sprint(err), "add control to the limit") {
		t.Errorf("error: %v", err)
	}
	a.write("dist/app", "")
	_ = a.expectError("a file that stage build makes, remove a damaged one")
}
