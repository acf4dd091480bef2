package rebuildtest_test

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

func (a *artifact) expectError(text string) error {
	a.t.Helper()
	_, err := a.client.Apply(a.t.Context(), a)
	if !strings.Contains(fmt.Sprint(err), text) {
		a.t.Fatalf("error: %v; want one with %q", err, text)
	}
	return err
}

// expectSavedValue applies a recipe that cannot keep a value which it has read early.
func (a *artifact) expectSavedValue(want string) {
	a.t.Helper()
	a.expectSavedIn(a.expectError(savedClause).Error(), want)
}

const savedClause = "the old values are saved in "

func (a *artifact) expectSavedIn(message, want string) {
	a.t.Helper()
	_, dir, found := strings.Cut(message, savedClause)
	if !found {
		a.t.Fatalf("nothing is saved: %s", message)
	}
	dir, _, _ = strings.Cut(dir, ";")
	defer func() { _ = os.RemoveAll(dir) }() // it is only temporary
	has := func(path string) bool { return strings.Contains(string(recipes.Must(os.ReadFile(path))), want) }
	if saved := recipes.Must(filepath.Glob(dir + "/*")); !slices.ContainsFunc(saved, has) {
		a.t.Errorf("none of %q has %.40q", saved, want)
	}
}

func (a *artifact) restoreScript(old string) sh.Script {
	return "dir=" + sh.Word(a.dir) + "; " + sh.Cmd("printf", old) + ` >"$dir/con"fig`
}

func TestEarlyReadRestoresALocalFile(t *testing.T) {
	for name, restore := range map[string]func(a *artifact, h *recipes.Host, old string){
		"Content": func(a *artifact, h *recipes.Host, old string) { h.Do(file.Content{Path: a.dir + "/config", Body: old}) },
		"two steps": func(a *artifact, h *recipes.Host, old string) {
			h.Do(file.Content{Path: a.dir + "/next", Body: old}, a.run("mv next config"))
		},
		"computed path": func(a *artifact, h *recipes.Host, old string) { h.Do(a.run(a.restoreScript(old))) },
		"encoded": func(a *artifact, h *recipes.Host, old string) {
			h.Do(a.run(sh.Cmd("echo", base64.StdEncoding.EncodeToString([]byte(old))) + " | base64 -d >config"))
		},
		"beside a random value": func(a *artifact, h *recipes.Host, old string) {
			h.Do(a.run(a.restoreScript(old)))
			h.Do(file.Content{Path: a.dir + "/id", Body: rand.Text()})
		},
		"handler": func(a *artifact, h *recipes.Host, old string) {
			h.Task(a.run("true")).Notify(h.Handler("restore", command.Action{Script: a.restoreScript(old)}))
		},
		"After": func(a *artifact, h *recipes.Host, old string) {
			h.After(h.Task(a.run("true")), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(a.run(a.restoreScript(old)))
				return nil
			})
		},
		"Rescue": func(a *artifact, h *recipes.Host, old string) {
			h.Try(adding(a.run("false"))).Rescue(adding(a.run(a.restoreScript(old))))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				old := a.read("config")
				a.locally(p, "patch", a.run("echo patched >config"))
				a.locally(p, "test", a.run("cp config out/app"))
				return a.onWeb(p, func(h *recipes.Host) { restore(a, h, old) })
			})
			a.write("config", "original")
			a.version = "patched"
			a.expectShipped(a.client.Apply(t.Context(), a))
			a.expectFile("config", "original")
		})
	}
}

func TestEarlyReadsInALoopOverAMap(t *testing.T) {
	t.Parallel()
	files := map[string]string{"a": "first", "b": "second", "c": "third"}
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		for name := range files {
			old := a.read(name)
			a.locally(p, "patch "+name, a.run("echo patched >"+sh.Word(name)))
			a.locally(p, "restore "+name, file.Content{Path: a.dir + "/" + name, Body: old})
		}
		return nil
	})
	for name, text := range files {
		a.write(name, text)
	}
	recipes.Must(a.client.Apply(t.Context(), a))
	for name, text := range files {
		a.expectFile(name, text)
	}
}

func TestEarlyReadThatIsSentFailsTheRun(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		app := a.content()
		a.locally(p, "build", a.compile(""))
		return p.On("web", adding(app))
	})
	a.write("dist/app", "old")
	a.expectStale(a.client.Apply(t.Context(), a))
	a.expectFile("out/app", "old")
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestEarlyListingGetsNoNewFiles(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		previous := recipes.Must(filepath.Glob(a.dir + "/dist/*"))
		a.locally(p, "build", a.run("printf new >dist/two"))
		return a.onWeb(p, func(h *recipes.Host) {
			for _, path := range previous {
				h.Do(file.Absent{Path: path})
			}
		})
	})
	a.write("dist/one", "old")
	_ = a.expectError("was left out") // hrun cannot tell whether the new file was meant too
	a.expectFile("dist/two", "new")
}

func TestEarlyListingThatMissesAFileFailsTheRun(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		built := recipes.Must(filepath.Glob(a.dir + "/dist/*"))
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) {
			for _, path := range built {
				h.Do(a.run(sh.Cmd("cp", path, "out")))
			}
		})
	})
	_ = a.expectError("was left out")
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestEarlyListingFailsTheRunDespiteACleanup(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		built := recipes.Must(filepath.Glob(a.dir + "/dist/*"))
		a.locally(p, "build", a.compile(""))
		for _, path := range built {
			p.AddError(p.On("web", adding(a.run(sh.Cmd("cp", path, "out")))))
		}
		a.locally(p, "clean", a.run("rm -r dist"))
		return nil
	})
	_ = a.expectError("was left out")
}

func TestEarlyReadThatIsSentAfterItsRestore(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		old := a.read("config")
		a.locally(p, "patch", a.run("echo patched >config"))
		a.locally(p, "restore", a.run(a.restoreScript(old)))
		return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: old}))
	})
	a.write("config", a.version)
	a.expectShipped(a.client.Apply(t.Context(), a))
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestEarlyReadIsSavedIfAnotherStepNeedsANewBuild(t *testing.T) {
	for name, c := range map[string]struct {
		patch                sh.Script
		missing, after, fact bool
	}{
		"the artifact exists":     {},
		"the artifact is missing": {missing: true},
		"a fact follows it":       {missing: true, fact: true},
		"the patch removes it":    {patch: "rm -r dist"},
		"only for a real result":  {after: true},
		"one stage changes both":  {patch: "echo other >dist/app"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				restore := a.run(a.restoreScript(a.read("config")))
				a.locally(p, "patch", a.run("echo patched >config\n"+c.patch))
				a.locally(p, "build", a.compile(""))
				p.AddError(p.On("web", adding(a.upload(nil))))
				return a.onWeb(p, func(h *recipes.Host) {
					if c.fact {
						h.Fact("kernel", "uname")
					}
					if !c.after {
						h.Do(restore)
						return
					}
					h.After(h.Task(command.Read{Name: "ask", Script: "printf yes"}), func(h *recipes.Host, r recipes.Result) error {
						if r.Stdout == "yes" {
							h.Do(restore)
						}
						return nil
					})
				})
			})
			a.write("config", "original")
			if !c.missing {
				a.write("dist/app", "old")
			}
			a.expectSavedValue("original")
			a.expectFile("out/app", a.text()+"\n")
		})
	}
}

func TestEarlyUploadGetsTheNewFileAndFailsTheRun(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		upload := a.upload(nil)
		a.locally(p, "build", a.compile(""))
		return p.On("web", adding(upload))
	})
	a.write("dist/app", "previous")
	a.expectSavedValue("previous")
	a.expectFile("out/app", a.text()+"\n")
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestEarlyReadIsRuledOutAfterAWait(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		built := "cd " + sh.Word(a.dir) + "; echo >>looks; [ $(wc -l <looks) -gt 9 ] && echo one >dist/app"
		a.locally(p, "wait", wait.Until{Name: "built", Holds: built, Every: 10 * time.Millisecond})
		return p.On("web", adding(a.content()))
	})
	a.write("dist/app", "old")
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestEarlyValuesThatVaryAreNoReads(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		stamp := fmt.Sprintln(time.Now().Format(time.DateTime), time.Now().Unix(), rand.Text())
		a.locally(p, "build", a.compile("sleep 1"))
		return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: stamp + a.read("dist/app")}))
	})
	for _, a.version = range []string{"one", "two"} {
		a.expectShipped(a.client.Apply(t.Context(), a))
	}
}

func TestEarlyReadIsNotRuledOutIfBuildHoldsALock(t *testing.T) {
	var mu sync.RWMutex
	// Not parallel, since a blocked reporter releases the paused builds of all runs.
	for name, lock := range map[string]sync.Locker{"exclusive": &mu, "shared": mu.RLocker()} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				lock.Lock()
				defer lock.Unlock()
				a.locally(p, "build", a.compile(""))
				return p.On("web", adding(a.content()))
			})
			a.client = runner.New(clientHosts(t, "control", "web"), runner.Options{Reporter: report.Func(func(report.Event) {
				mu.Lock()
				defer mu.Unlock()
			})})
			a.write("dist/app", "previous")
			a.expectSavedValue("previous")
			a.expectFile("out/app", a.text()+"\n")
		})
	}
}

func TestEarlyReadIsRuledOutIfItsStageHasAfter(t *testing.T) {
	t.Parallel()
	var handler *recipes.Handler // the running build has to be the latest
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			handler = h.Handler("announce", command.Action{Script: "true"})
			h.After(h.Task(command.Read{Name: "ask", Script: "echo yes"}), func(h *recipes.Host, _ recipes.Result) error {
				h.Task(a.compile("")).Notify(handler)
				return nil
			})
		}))
		return p.On("control", adding(a.content()))
	})
	a.write("dist/app", "previous")
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestEarlyReadIsSavedIfTheRunFailsBeforeItsStep(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		old := a.read("config")
		a.locally(p, "patch", a.run("echo patched >config"))
		a.locally(p, "test", a.run("false"))
		a.locally(p, "restore", a.run(a.restoreScript(old)))
		return nil
	})
	a.write("config", "original")
	a.expectSavedValue("original")
}

func TestEarlyReadInOneTextWithARandomValue(t *testing.T) {
	for _, padding := range []int{0, 20 << 10} {
		t.Run(fmt.Sprint(padding), func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				body := fmt.Sprintf(`{"key":%q,"id":%q}%*s`, a.read("key"), rand.Text(), padding, "")
				a.locally(p, "rotate", a.run("printf new >key"))
				return p.On("web", adding(file.Content{Path: a.dir + "/out/backup", Body: body}))
			})
			a.write("key", "old")
			a.expectStale(a.client.Apply(t.Context(), a))
			if got := a.read("out/backup"); !strings.Contains(got, `"old"`) {
				t.Errorf("the backup has %.40q", got)
			}
		})
	}
}

func TestEarlyReadThatIsComparedWithALaterOne(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		old := a.read("key")
		a.locally(p, "rotate", a.run("printf new >key"))
		return a.onWeb(p, func(h *recipes.Host) {
			if old != a.read("key") {
				h.Do(file.Content{Path: a.dir + "/out/revoked", Body: old})
			}
		})
	})
	a.write("key", "previous")
	a.expectSavedValue("previous")
}

// rotation replaces a local key, and gives each host the old or the new one.
type rotation struct {
	Dir, Name string
	Old       bool
}

func (r rotation) Build(p *recipes.Play) error {
	a := artifact{dir: r.Dir}
	key := a.read("key")
	a.locally(p, "rotate", a.run("printf new >key"))
	if !r.Old {
		key = a.read("key")
	}
	return p.On("a,b", adding(file.Content{Path: r.Dir + "/out/" + r.Name, Body: key}))
}

func TestEarlyReadInEachVariantOfARecipe(t *testing.T) {
	for old, want := range map[bool]string{true: "old", false: "new"} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, nil)
			a.write("key", "old")
			hosts := clientHosts(t, "control", `a rotation="{'name': 'a'}"`, `b rotation="{'name': 'b'}"`)
			_, err := runner.New(hosts, runner.Options{}).Apply(t.Context(), recipes.Bind("rotation", rotation{Dir: a.dir, Old: old}))
			if (err != nil) != old {
				t.Errorf("error: %v", err)
			}
			a.expectFile("out/a", want)
			a.expectFile("out/b", want)
		})
	}
}
