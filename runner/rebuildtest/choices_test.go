package rebuildtest_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (a *artifact) lacks(name string) bool {
	_, err := os.Stat(a.dir + "/" + name)
	return err != nil
}

func TestChoiceThatReadsNoChangedFileSucceeds(t *testing.T) {
	announce := func(a *artifact, p *recipes.Play, text string) error {
		return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/app", Body: a.version + " " + text}) })
	}
	for name, stages := range map[string]func(*artifact, *recipes.Play) error{
		"varying values within it": func(a *artifact, p *recipes.Play) error {
			if !a.lacks("key") {
				return nil
			}
			a.locally(p, "key", a.run("touch key"))
			return announce(a, p, fmt.Sprintln(rand.Text(), time.Now()))
		},
		"varying values after it": func(a *artifact, p *recipes.Play) error {
			if a.lacks("key") {
				a.locally(p, "key", a.run("touch key"))
			}
			return announce(a, p, fmt.Sprintln(rand.Text(), time.Now()))
		},
		"tested twice": func(a *artifact, p *recipes.Play) error {
			a.locally(p, "key", a.run("touch key"))
			if !a.lacks("key") {
				return nil
			}
			return announce(a, p, "")
		},
		"in unknown order": func(a *artifact, p *recipes.Play) error {
			if a.lacks("key") {
				p.AddError(p.On("all", asRole(func(h *recipes.Host) {
					h.After(h.Task(a.run("touch key")), func(*recipes.Host, recipes.Result) error { return nil })
				})))
			}
			return announce(a, p, rand.Text())
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, stages)
			a.expectShipped(a.client.Apply(t.Context(), a))
		})
	}
}

func TestChoiceThatLeavesOutAStepHidesItsSecret(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		if !a.lacks("key") {
			return nil
		}
		a.locally(p, "key", a.run("printf 'hunter%s' 22222 >key"))
		return a.onWeb(p, func(h *recipes.Host) {
			if !a.lacks("key") {
				h.Conceal(sh.NewSecret(a.read("key")))
				h.Do(command.Run{Name: "login " + a.read("key"), Script: "true"})
			}
		})
	})
	if err := a.expectError("command login"); strings.Contains(err.Error(), "hunter2") {
		t.Errorf("error: %v", err)
	}
}

func TestChoiceThatSendsAnOldTimestampFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		if !a.lacks("done") {
			return nil
		}
		a.locally(p, "build", a.run("touch done; date +%s >stamp"))
		stamp := recipes.Must(os.ReadFile(a.dir + "/stamp"))
		return a.onWeb(p, func(h *recipes.Host) {
			h.Do(file.Content{Path: a.dir + "/out/stamp", Body: string(stamp)})
		})
	})
	a.write("stamp", fmt.Sprintln(time.Now().Add(-time.Hour).Unix()))
	a.expectStale(a.client.Apply(t.Context(), a))
}

func TestChoiceThatRejectsTheNewFileFails(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		if !a.lacks("done") {
			return nil
		}
		a.locally(p, "prepare", a.run("touch done"))
		a.locally(p, "rotate", a.run(": >key"))
		if a.read("key") == "" {
			return errors.New("the key is empty")
		}
		return p.On("web", adding(a.run("true")))
	})
	a.write("key", "old")
	_ = a.expectError("paused during that stage has failed")
}

// firstKey makes a key in two stages, and gives each host that or a constant.
type firstKey struct {
	Dir, Name string
	Constant  bool
}

func (r firstKey) Build(p *recipes.Play) error {
	a := artifact{dir: r.Dir}
	if !a.lacks("done") {
		return nil
	}
	a.locally(p, "prepare", a.run("touch done"))
	a.locally(p, "rotate", a.run("printf new >key"))
	key := a.read("key")
	if r.Constant {
		key = "constant"
	}
	return p.On("a,b", adding(file.Content{Path: r.Dir + "/out/" + r.Name, Body: key}))
}

func TestChoiceInEachVariantOfARecipe(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, nil)
	a.write("key", "old")
	hosts := clientHosts(t, "control", `a key="{'name': 'a'}"`, `b key="{'name': 'b'}"`)
	a.expectStale(runner.New(hosts, runner.Options{}).Apply(t.Context(), recipes.Bind("key", firstKey{Dir: a.dir})))
	a = newArtifact(t, nil)
	a.write("key", "old")
	recipes.Must(runner.New(hosts, runner.Options{}).Apply(t.Context(), recipes.Bind("key", firstKey{Dir: a.dir, Constant: true})))
	a.expectFile("out/a", "constant")
}

func TestStepThatANewBuildLeavesOutWarns(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		if _, err := os.Stat(a.dir + "/dist"); err == nil {
			return nil
		}
		return a.onWeb(p, func(h *recipes.Host) { h.Do(command.Run{Name: "script", Script: "cp dist/app out", Directory: a.dir}) })
	})
	for _, warns := range []bool{true, false} {
		result, err := a.client.Apply(t.Context(), a)
		a.expectShipped(result, err)
		if strings.Contains(fmt.Sprint(result.Warnings), "command script on web runs with the local files from before") != warns {
			t.Errorf("warnings: %q", result.Warnings)
		}
	}
}
