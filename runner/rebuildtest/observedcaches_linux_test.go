package rebuildtest_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime/trace"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// These tests must not run in parallel, since a process has only one execution trace.

// hiddenChange replaces dist/app, and does not name it.
const hiddenChange = "for f in dist/*; do printf new >$f; done"

func digestOf(text string) string { return fmt.Sprintf("%X", sha256.Sum256([]byte(text))) }

// withCache runs a script, and then sends a value in a form that shows no content.
func withCache(t *testing.T, script sh.Script, cacheOf func(*artifact) func() string) *artifact {
	a := newArtifact(t, nil)
	a.write("dist/app", "old")
	a.write("settings", "steady")
	value := cacheOf(a)
	a.stages = func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.run(script))
		return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/app", Body: digestOf(value())}) })
	}
	return a
}

func readOnce(name string) func(*artifact) func() string {
	return func(a *artifact) func() string { return sync.OnceValue(func() string { return a.read(name) }) }
}

func withAndWithoutSource(t *testing.T, name string, test func(*testing.T, context.Context)) {
	t.Run(name, func(t *testing.T) { test(t, t.Context()) })
	t.Run(name+" without source", func(t *testing.T) { test(t, withoutSource(t)) })
}

func (a *artifact) expectSent(ctx context.Context, content, warning string) {
	a.t.Helper()
	result, err := a.client.Apply(ctx, a)
	warnings := strings.Join(result.Warnings, "\n")
	if err != nil || !strings.Contains(warnings, warning) || warning == "" && warnings != "" {
		a.t.Errorf("warnings: %s; error: %v", warnings, err)
	}
	a.expectFile("out/app", digestOf(content))
}

func TestAnyCacheOfAChangedFileFails(t *testing.T) {
	for name, cacheOf := range map[string]func(*artifact) func() string{
		"once": readOnce("dist/app"),
		"default": func(a *artifact) func() string {
			text := ""
			return func() string {
				if text == "" {
					text = a.read("dist/app")
				}
				return text
			}
		},
		"beside other reads of the same line": func(a *artifact) func() string {
			texts := map[string]string{}
			return func() string {
				delete(texts, "settings")
				for _, name := range []string{"settings", "dist/app"} {
					if texts[name] == "" {
						texts[name] = a.read(name)
					}
				}
				return texts["dist/app"]
			}
		},
		"beside another read of the same file": func(a *artifact) func() string {
			cached := readOnce("dist/app")(a)
			return func() string {
				a.read("dist/app")
				return cached()
			}
		},
		"in a goroutine": func(a *artifact) func() string {
			return sync.OnceValue(func() (text string) {
				var g errgroup.Group
				g.Go(func() error {
					text = a.read("dist/app")
					return nil
				})
				_ = g.Wait() // it returns no error
				return text
			})
		},
		"template": func(a *artifact) func() string {
			return sync.OnceValue(func() string { return recipes.Must(files.RenderFile(a.dir+"/dist/app", nil)) })
		},
		"source of an upload": func(a *artifact) func() string {
			return sync.OnceValue(func() string { return recipes.Must(file.Local(a.dir + "/dist/app")).Text })
		},
	} {
		withAndWithoutSource(t, name, func(t *testing.T, ctx context.Context) {
			a := withCache(t, hiddenChange, cacheOf)
			_, err := a.client.Apply(ctx, a)
			if got := fmt.Sprint(err); !strings.Contains(got, "dist/app is out of date: the code at rebuildtest/") {
				t.Fatalf("error: %s", got)
			}
		})
	}
}

func TestCacheInAFieldFailsWithoutSource(t *testing.T) {
	for name, recipeIn := range map[string]func(dir string) recipes.Recipe{
		"default":  func(dir string) recipes.Recipe { return &defaultVersion{Dir: dir} },
		"encoded":  func(dir string) recipes.Recipe { return &encodedVersion{Dir: dir} },
		"computed": func(dir string) recipes.Recipe { return &computedVersion{Dir: dir} },
	} {
		t.Run(name, func(t *testing.T) {
			a := withOldVersion(t)
			a.expectStale(a.client.Apply(withoutSource(t), recipeIn(a.dir)))
			result, err := a.client.Apply(withoutSource(t), recipeIn(a.dir))
			if err != nil || len(result.Warnings) > 0 {
				t.Errorf("the next run has the warnings %q; error: %v", result.Warnings, err)
			}
		})
	}
}

func TestCacheBehindASwitchedLinkFails(t *testing.T) {
	a := withCache(t, "mkdir next; printf new >next/app; ln -sfn next current", readOnce("current/app"))
	if err := os.Symlink("dist", a.dir+"/current"); err != nil {
		t.Fatal(err)
	}
	a.expectStale(a.client.Apply(withoutSource(t), a))
}

func TestCacheThatOnlyAFactLeadsToFails(t *testing.T) {
	a := withCache(t, hiddenChange, readOnce("dist/app"))
	value := readOnce("dist/app")(a)
	a.stages = func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.run(hiddenChange))
		return a.onWeb(p, func(h *recipes.Host) {
			if _, known := facts.Architecture().Of(h); known {
				h.Do(file.Content{Path: a.dir + "/out/app", Body: digestOf(value())})
			}
		})
	}
	a.expectStale(a.client.Apply(withoutSource(t), a))
}

func TestCacheThatOnlyAResultLeadsToFails(t *testing.T) {
	a := withCache(t, hiddenChange, readOnce("dist/app"))
	rest := a.stages
	a.stages = func(a *artifact, p *recipes.Play) error {
		var step recipes.Step
		p.AddError(a.onWeb(p, func(h *recipes.Host) { step = h.Task(command.Read{Name: "ask", Script: "true"}) }))
		if _, known := p.Result(step); !known {
			return nil
		}
		return rest(a, p)
	}
	a.expectStale(a.client.Apply(withoutSource(t), a))
}

func TestCacheThatACheckHasFilledFails(t *testing.T) {
	a, ctx := withCache(t, hiddenChange, readOnce("dist/app")), withoutSource(t)
	job, err := a.client.Prepare(ctx, a)
	if err == nil {
		_, err = job.Check(ctx)
	}
	if err != nil {
		t.Fatal(err)
	}
	a.expectStale(job.Apply(ctx))
}

func TestCacheOfAnUnchangedFileSucceeds(t *testing.T) {
	withCache(t, hiddenChange, readOnce("settings")).expectSent(withoutSource(t), "steady", "")
	withCache(t, "printf old >dist/app", readOnce("dist/app")).expectSent(withoutSource(t), "old", "")
}

func TestCacheThatNoticesAChangeSucceeds(t *testing.T) {
	a := withCache(t, hiddenChange+"; touch -t 200101010000 dist/app", func(a *artifact) func() string {
		var text string
		var modified time.Time
		return func() string {
			info := recipes.Must(os.Stat(a.dir + "/dist/app"))
			if !info.ModTime().Equal(modified) {
				text, modified = a.read("dist/app"), info.ModTime()
			}
			return text
		}
	})
	a.expectSent(withoutSource(t), "new", "")
}

func TestCacheThatIsFilledAfterItsStageSucceeds(t *testing.T) {
	a := withCache(t, "printf new >made", func(a *artifact) func() string {
		text := ""
		return func() string {
			if text == "" {
				text = a.read("made")
			}
			return text
		}
	})
	a.expectSent(withoutSource(t), "new", "")
}

func TestCacheWhoseFileIsUnknownWarns(t *testing.T) {
	elsewhere := t.TempDir() + "/settings"
	if err := os.WriteFile(elsewhere, []byte("steady"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, read := range map[string]func(*artifact) ([]byte, error){
		"another directory": func(*artifact) ([]byte, error) { return os.ReadFile(elsewhere) },
		"a program": func(a *artifact) ([]byte, error) {
			return exec.Command("sh", "-c", `cat "$0/dist/app" >/dev/null; cat "$0/settings"`, a.dir).Output()
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := withCache(t, hiddenChange, func(a *artifact) func() string {
				return sync.OnceValue(func() string { return string(recipes.Must(read(a))) })
			})
			a.expectSent(withoutSource(t), "steady", "may be out of date: the code at rebuildtest/observedcaches_linux_test.go:")
		})
	}
}

func TestOldTextOfACacheWhoseFileIsUnknownFails(t *testing.T) {
	a := withOldVersion(t)
	version := sync.OnceValue(func() string { return string(recipes.Must(exec.Command("cat", a.dir+"/VERSION").Output())) })
	a.stages = func(a *artifact, p *recipes.Play) error {
		addVersionStage(p, a.dir)
		return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/app", Body: version()}) })
	}
	a.expectStale(a.client.Apply(withoutSource(t), a))
}

// otherReader returns a function that has dist/app read by a goroutine which the build has not started.
func otherReader(a *artifact) func() {
	asked, done := make(chan struct{}), make(chan struct{})
	go func() {
		<-asked
		a.read("dist/app")
		close(done)
	}()
	return func() {
		close(asked)
		<-done
	}
}

func TestReadOfOtherCodeIsNoCache(t *testing.T) {
	a := withCache(t, hiddenChange, func(a *artifact) func() string {
		before, disturb := a.read("dist/app"), sync.OnceFunc(otherReader(a))
		return func() string {
			disturb()
			return before
		}
	})
	a.expectSent(withoutSource(t), "old", "")
}

func TestReadOfOtherCodeBesideACacheOnlyWarns(t *testing.T) {
	a := withCache(t, hiddenChange, func(a *artifact) func() string {
		disturb := otherReader(a)
		return sync.OnceValue(func() string {
			disturb()
			return a.read("settings")
		})
	})
	a.expectSent(withoutSource(t), "steady", "may be out of date")
}

func TestCacheBesideAnotherTraceWarns(t *testing.T) {
	if trace.Start(io.Discard) == nil { // otherwise the test has one already
		defer trace.Stop()
	}
	withCache(t, hiddenChange, readOnce("dist/app")).expectSent(t.Context(), "old", "dist/app may be out of date: Build seems to read")
	withCache(t, hiddenChange, readOnce("settings")).expectSent(withoutSource(t), "steady", "")
}

func TestLogThatIsOpenedOnceIsNoCache(t *testing.T) {
	a := withCache(t, "true", func(a *artifact) func() string {
		log := sync.OnceValue(func() *os.File {
			f := recipes.Must(os.OpenFile(a.dir+"/settings", os.O_WRONLY|os.O_APPEND, 0))
			t.Cleanup(func() { _ = f.Close() })
			return f
		})
		return func() string {
			fmt.Fprintln(log(), "built")
			return "constant"
		}
	})
	a.expectSent(withoutSource(t), "constant", "")
}

func TestEachCachedFileHasItsOwnPlaceAmongTheStages(t *testing.T) {
	for changed, fails := range map[string]bool{"dist/app": false, "settings": true} {
		a := withCache(t, "", readOnce("settings"))
		early, late := readOnce("dist/app")(a), readOnce("settings")(a)
		a.stages = func(a *artifact, p *recipes.Play) error {
			a.locally(p, "prepare", a.run("true"))
			previous := early()
			a.locally(p, "change", a.run(sh.Script("printf new >"+changed)))
			late()
			return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/app", Body: digestOf(previous)}) })
		}
		if fails {
			a.expectStale(a.client.Apply(withoutSource(t), a))
		} else {
			a.expectSent(withoutSource(t), "old", "dist/app may be out of date")
		}
	}
}

func TestCacheAfterADelegatedBuildFails(t *testing.T) {
	for name, delegate := range map[string]func(*recipes.Host, inventory.Host, tasks.Task){
		"On":        func(h *recipes.Host, to inventory.Host, t tasks.Task) { h.Task(t).On(to) },
		"Delegated": func(h *recipes.Host, to inventory.Host, t tasks.Task) { h.Do(recipes.Delegated{Host: to, Task: t}) },
	} {
		t.Run(name, func(t *testing.T) {
			a := withCache(t, "", readOnce("settings"))
			value := readOnce("dist/app")(a)
			a.stages = func(a *artifact, p *recipes.Play) error {
				return a.onWeb(p, func(h *recipes.Host) {
					delegate(h, recipes.ControlNode(p.Inventory), a.run(hiddenChange))
					h.Do(file.Content{Path: a.dir + "/out/app", Body: digestOf(value())})
				})
			}
			a.expectStale(a.client.Apply(withoutSource(t), a))
		})
	}
}

func TestReadsThatMoveAmongTheStagesAreNoCache(t *testing.T) {
	a := withCache(t, "", readOnce("settings"))
	builds := 0
	a.stages = func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.run(hiddenChange))
		builds++
		for i := range 2 {
			p.AddError(a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/app", Body: digestOf("constant")}) }))
			if i == builds%2 { // as in a loop over a map
				a.read("settings")
			}
		}
		return nil
	}
	a.expectSent(withoutSource(t), "constant", "")
}

func TestCacheThatIsFilledOnceAResultIsKnownSucceeds(t *testing.T) {
	a := withCache(t, "", readOnce("settings"))
	value := readOnce("dist/app")(a)
	a.stages = func(a *artifact, p *recipes.Play) error {
		var step recipes.Step
		p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
			step = h.Task(a.run(hiddenChange))
			return nil
		}))
		if _, known := p.Result(step); !known {
			return nil
		}
		return a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/app", Body: digestOf(value())}) })
	}
	a.expectSent(withoutSource(t), "new", "")
}

// optionalVersion has a build that its source does not show to precede the cache.
type optionalVersion struct {
	Dir, Version string
	Delegates    bool
}

func (r *optionalVersion) Build(p *recipes.Play) error {
	if !r.Delegates {
		addVersionStage(p, r.Dir)
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		if r.Delegates {
			h.Task(command.Run{Name: "build", Script: "printf new >VERSION", Directory: r.Dir}).On(recipes.ControlNode(p.Inventory))
		}
		if r.Version == "" {
			r.Version = string(recipes.Must(os.ReadFile(r.Dir + "/VERSION")))
		}
		h.Do(file.Content{Path: r.Dir + "/out/app", Body: r.Version})
		return nil
	}))
}

func TestCacheAfterAConditionalOrDelegatedBuildFails(t *testing.T) {
	for _, delegates := range []bool{false, true} {
		a := withOldVersion(t)
		a.expectStale(a.client.Apply(t.Context(), &optionalVersion{Dir: a.dir, Delegates: delegates}))
		a.version = "new"
		a.expectShipped(a.client.Apply(t.Context(), &optionalVersion{Dir: a.dir, Delegates: delegates}))
	}
}
