package inputtest_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/recipes"
	library "github.com/hrun-dev/hrun/runner/internal/engine/inputtest/library_test"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (s *site) send(p *recipes.Play, text string) error {
	return on(p, "web", func(h *recipes.Host) { h.Do(file.Content{Path: s.dir + "/out", Body: text}) })
}

// expectOldUses applies the recipe, which must succeed, and counts its warnings of old content.
func (s *site) expectOldUses(want int) {
	s.t.Helper()
	result, err := s.client.Apply(s.t.Context(), s)
	got := strings.Count(strings.Join(result.Warnings, "\n"), "has the old content of")
	if err != nil || got != want {
		s.t.Errorf("want %d warnings of old content; got %q; error: %v", want, result.Warnings, err)
	}
}

func TestOldContentWarnsWhereverItComesFrom(t *testing.T) {
	var cached func() string
	for name, stages := range map[string]func(*site, *recipes.Play) error{
		"a cache of a library, before the stage": func(s *site, p *recipes.Play) error {
			text := cached()
			s.addBuild(p)
			return s.send(p, text)
		},
		"a string from outside Build": func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, "old")
		},
		"its digest": func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, fmt.Sprintf("release=%.6x", sha256.Sum256([]byte("old"))))
		},
		"a function of After": func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return on(p, "web", func(h *recipes.Host) {
				h.After(ask(h), func(h *recipes.Host, _ recipes.Result) error {
					h.Do(file.Content{Path: s.dir + "/out", Body: "old"})
					return nil
				})
			})
		},
		"the stage of a delegated build": func(s *site, p *recipes.Play) error {
			return on(p, "web", func(h *recipes.Host) {
				h.Task(s.compile()).On(recipes.ControlNode(p.Inventory))
				h.Do(file.Content{Path: s.dir + "/out", Body: "old"})
			})
		},
		"a build on a managed host": func(s *site, p *recipes.Play) error {
			p.AddError(on(p, "builder", func(h *recipes.Host) { h.Do(s.compile()) }))
			return s.send(p, "old")
		},
		"before a cleanup": func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			p.AddError(s.send(p, "old"))
			onControlNode(p, func(h *recipes.Host) { h.Do(command.Run{Name: "clean", Script: "rm app", Directory: s.dir}) })
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			shop := newSite(t, rewrite, stages)
			cached = library.Cached(shop.dir + "/app")
			shop.expectOldUses(1)
		})
	}
}

// buildsUnnamed rewrites a file that no script names, as a bundler does.
const buildsUnnamed = "for page in */*.html; do echo '<h1>The shop of this year</h1>' >$page; done"

const oldPage = "<h1>Welcome to the shop of last year</h1>\n"

func (s *site) writePage() {
	s.t.Helper()
	err := os.Mkdir(s.dir+"/dist", 0o700)
	if err != nil {
		s.t.Fatal(err)
	}
	s.write("dist/index.html", oldPage)
}

func TestCopyOfAnyFileWarns(t *testing.T) {
	binary := strings.Repeat("\x7fELF\xff old\n", 200_000)
	embedded := recipes.Must(file.Entries(fstest.MapFS{"index.html": {Data: []byte(oldPage)}}))
	const tree, out = "/site", "/out"
	for name, c := range map[string]struct {
		script sh.Script
		task   func(dir string) tasks.Task
	}{
		"a large file": {"sed -i s/old/new/ app", func(dir string) tasks.Task {
			return file.Upload{Path: dir + out, Source: file.Source{Text: binary}}
		}},
		"an unnamed file": {buildsUnnamed, func(dir string) tasks.Task {
			return file.Content{Path: dir + out, Body: oldPage}
		}},
		"an embedded tree": {buildsUnnamed, func(dir string) tasks.Task {
			return file.Tree{Path: dir + tree, Entries: embedded}
		}},
		"an embedded tree of a named file": {"echo new >dist/index.html", func(dir string) tasks.Task {
			return file.Tree{Path: dir + tree, Entries: embedded}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			target := t.TempDir()
			shop := newSite(t, c.script, func(s *site, p *recipes.Play) error {
				s.addBuild(p)
				return on(p, "web", func(h *recipes.Host) { h.Do(c.task(target)) })
			})
			shop.write("app", binary)
			shop.writePage()
			shop.expectOldUses(1)
		})
	}
}

func TestCopyDoesNotWarnUnlessItIsOutOfDate(t *testing.T) {
	for name, stages := range map[string]func(*site, *recipes.Play) error{
		"it is read after the stage": func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, s.textOf("dist/index.html"))
		},
		"a tree is read after the stage": func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			entries := recipes.Must(file.Entries(os.DirFS(s.dir + "/dist")))
			return on(p, "web", func(h *recipes.Host) { h.Do(file.Tree{Path: s.dir + "/site", Entries: entries}) })
		},
		"it is sent before the stage": func(s *site, p *recipes.Play) error {
			p.AddError(s.send(p, oldPage))
			s.addBuild(p)
			return nil
		},
		"it is restored": func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			p.AddError(s.send(p, oldPage))
			onControlNode(p, func(h *recipes.Host) { h.Do(file.Content{Path: s.dir + "/dist/index.html", Body: oldPage}) })
			return nil
		},
		"only the size is the same": func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, strings.ToUpper(oldPage))
		},
	} {
		t.Run(name, func(t *testing.T) {
			shop := newSite(t, buildsUnnamed, stages)
			shop.writePage()
			shop.expectOldUses(0)
		})
	}
}

func TestCopyInTheWorkingDirectoryWarns(t *testing.T) {
	shop := newSite(t, "", func(s *site, p *recipes.Play) error {
		onControlNode(p, func(h *recipes.Host) { h.Do(command.Exec{Args: []string{"sh", "bundle"}}) })
		return s.send(p, oldPage)
	})
	shop.write("bundle", buildsUnnamed)
	shop.writePage()
	t.Chdir(shop.dir)
	shop.expectOldUses(1)
}

func TestCopyWithAnotherSourceDoesNotWarn(t *testing.T) {
	t.Run("a file that the recipe reads", func(t *testing.T) {
		shop := newSite(t, buildsUnnamed, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, string(recipes.Must(os.ReadFile(os.Getenv("PAGE")))))
		})
		shop.writePage()
		shop.write("source", oldPage)
		t.Setenv("PAGE", shop.dir+"/source")
		shop.expectOldUses(0)
	})
	t.Run("a large backup", func(t *testing.T) {
		shop := newSite(t, "cp app previous; sed -i s/old/new/ app", func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, s.textOf("previous"))
		})
		for _, name := range []string{"app", "previous"} {
			shop.write(name, strings.Repeat("old\n", 300_000))
		}
		shop.expectOldUses(0)
	})
	t.Run("a word in an embedded tree", func(t *testing.T) {
		entries := recipes.Must(file.Entries(fstest.MapFS{"lib.js": {Data: []byte("/*! some library 1.4.0 */")}}))
		shop := newSite(t, "echo 1.5.0 >app", func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return on(p, "web", func(h *recipes.Host) { h.Do(file.Tree{Path: s.dir + "/site", Entries: entries}) })
		})
		shop.write("app", "1.4.0\n")
		shop.expectOldUses(0)
	})
}

func TestOldContentWithAnotherSourceDoesNotWarn(t *testing.T) {
	previous := command.Read{Name: "previous", Script: "printf old"}
	for name, c := range map[string]struct {
		script sh.Script
		stages func(*site, *recipes.Play) error
	}{
		"an unchanged file": {"printf old >app; printf new >other", func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, "old")
		}},
		"a plain word": {rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, "keep = old")
		}},
		"a step before the change": {rewrite, func(s *site, p *recipes.Play) error {
			p.AddError(s.send(p, "old"))
			s.addBuild(p)
			return nil
		}},
		"both versions": {rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, "from old to "+s.textOf("app"))
		}},
		"a copy": {"cp app previous; " + rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return s.send(p, s.textOf("previous"))
		}},
		"a restore": {rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			p.AddError(s.send(p, "old"))
			onControlNode(p, func(h *recipes.Host) { h.Do(file.Content{Path: s.dir + "/app", Body: "old"}) })
			return nil
		}},
		"a script that removes the content": {"true", func(s *site, p *recipes.Play) error {
			onControlNode(p, func(h *recipes.Host) {
				h.Do(s.compile())
				h.Do(command.Run{Name: "drop", Script: "sed -i s/old// app", Directory: s.dir})
			})
			return nil
		}},
		"a rescue": {rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return on(p, "web", func(h *recipes.Host) {
				h.Try(func(h *recipes.Host) error {
					h.Do(command.Read{Name: "check", Script: "false"})
					return nil
				}).Rescue(func(h *recipes.Host) error {
					h.Do(file.Content{Path: s.dir + "/out", Body: "old"})
					return nil
				})
			})
		}},
		"an output in After": {rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return on(p, "web", func(h *recipes.Host) {
				h.After(h.Task(previous), func(h *recipes.Host, r recipes.Result) error {
					h.Do(file.Content{Path: s.dir + "/out", Body: r.Stdout})
					return nil
				})
			})
		}},
		"an output of an earlier stage": {rewrite, func(s *site, p *recipes.Play) error {
			var step recipes.Step
			p.AddError(on(p, "web", func(h *recipes.Host) { step = h.Task(previous) }))
			r, known := p.Result(step)
			if !known {
				return nil
			}
			s.addBuild(p)
			return s.send(p, r.Stdout)
		}},
	} {
		t.Run(name, func(t *testing.T) { newSite(t, c.script, c.stages).expectOldUses(0) })
	}
}
