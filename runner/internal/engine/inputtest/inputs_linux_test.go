package inputtest_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	library "github.com/hrun-dev/hrun/runner/internal/engine/inputtest/library_test"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	rewrite = "printf new >app"
	relink  = "printf new >other; ln -sf other app"
)

type sender interface{ Send(text string) }

// sendIfNew adds no work for the old content, and nothing shows that it could.
func sendIfNew(h *recipes.Host, to sender, text string) {
	h.After(ask(h), func(*recipes.Host, recipes.Result) error {
		if text == "new" {
			to.Send(text)
		}
		return nil
	})
}

func TestFunctionBehindAnInterfaceGetsTheNewFile(t *testing.T) {
	for _, script := range []sh.Script{rewrite, relink} {
		shop := newSite(t, script, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			text := s.textOf("app")
			return on(p, "web", func(h *recipes.Host) {
				sendIfNew(h, library.Sender{Host: h, Path: s.dir + "/out"}, text)
			})
		})
		shop.expectSuccess(t.Context(), "new")
	}
}

func TestFunctionBehindAnInterfaceFailsForAnOldFile(t *testing.T) {
	for name, stages := range map[string]func(*site, *recipes.Play) error{
		"read before the stage": func(s *site, p *recipes.Play) error {
			text := s.textOf("app")
			s.addBuild(p)
			return on(p, "web", func(h *recipes.Host) {
				sendIfNew(h, library.Sender{Host: h, Path: s.dir + "/out"}, text)
			})
		},
		"closed after the stage": func(s *site, p *recipes.Play) error {
			f := recipes.Must(os.Open(s.dir + "/app"))
			defer f.Close()
			text := make([]byte, 3)
			recipes.Must(f.Read(text))
			s.addBuild(p)
			return on(p, "web", func(h *recipes.Host) {
				sendIfNew(h, library.Sender{Host: h, Path: s.dir + "/out"}, string(text))
			})
		},
		"changed in its own stage": func(s *site, p *recipes.Play) error {
			return on(p, "web", func(h *recipes.Host) {
				h.Task(s.compile()).On(recipes.ControlNode(p.Inventory))
				sendIfNew(h, library.Sender{Host: h, Path: s.dir + "/out"}, s.textOf("app"))
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			shop := newSite(t, rewrite, stages)
			shop.expectFailure(t.Context(), "/out on web is out of date")
			shop.expectSuccess(t.Context(), "new")
		})
	}
}

func TestFunctionThatLogsTheBuildIsCalledOnce(t *testing.T) {
	log := &library.Log{}
	shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
		prefix := strings.ToUpper(s.textOf("prefix"))
		onControlNode(p, func(h *recipes.Host) {
			h.After(h.Task(s.compile()), func(*recipes.Host, recipes.Result) error {
				log.Record(prefix)
				return nil
			})
		})
		source := recipes.Must(file.Local(s.dir + "/app"))
		return on(p, "web", func(h *recipes.Host) { h.Do(file.Upload{Path: s.dir + "/out", Source: source}) })
	})
	shop.write("prefix", "built")
	shop.expectSuccess(t.Context(), "new")
	if !slices.Equal(log.Lines, []string{"BUILT"}) {
		t.Errorf("the log has %q", log.Lines)
	}
}

// audit has a lock, so hrun cannot call a function again that fills it.
type audit struct {
	mu    sync.Mutex
	hosts []string
}

func (a *audit) send(h *recipes.Host, path, text string) {
	h.After(ask(h), func(h *recipes.Host, _ recipes.Result) error {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.hosts = append(a.hosts, h.Name)
		h.Do(file.Content{Path: path, Body: text})
		return nil
	})
}

func TestFunctionWithEffectsGetsTheNewFileOnlyIfAllReadsAreSeen(t *testing.T) {
	outside := filepath.Join(t.TempDir(), "settings")
	recipes.Must(0, os.WriteFile(outside, nil, 0o600))
	for name, c := range map[string]struct {
		before func(*site)
		fails  bool
	}{
		"nothing":                {func(*site) {}, false},
		"an unchanged file":      {func(s *site) { s.textOf("steady") }, false},
		"a new directory":        {func(s *site) { _ = os.MkdirAll(s.dir+"/dist", 0o700) }, false},
		"the file itself":        {func(s *site) { s.textOf("app") }, true},
		"a link that changes":    {func(s *site) { s.textOf("link") }, true},
		"a test for a file":      {func(s *site) { _, _ = os.Stat(s.dir + "/app") }, true},
		"a listing":              {func(s *site) { list(s.dir) }, true},
		"a file in another tree": {func(*site) { _, _ = os.ReadFile(outside) }, true},
	} {
		t.Run(name, func(t *testing.T) {
			a := &audit{}
			shop := newSite(t, rewrite+"; ln -sf app link", func(s *site, p *recipes.Play) error {
				c.before(s)
				s.addBuild(p)
				text := s.textOf("app")
				return on(p, "web", func(h *recipes.Host) {
					a.send(h, s.dir+"/out", text)
				})
			})
			shop.write("steady", "steady")
			shop.write("first", "first")
			recipes.Must(0, os.Symlink("first", shop.dir+"/link"))
			if c.fails {
				shop.expectFailure(t.Context(), "has side effects")
			} else {
				shop.expectSuccess(t.Context(), "new")
			}
		})
	}
}

func TestFunctionThatLogsAnOldFileWarns(t *testing.T) {
	for script, warns := range map[sh.Script]bool{rewrite: true, "printf old >app; printf new >other": false} {
		log := &library.Log{}
		shop := newSite(t, script, func(s *site, p *recipes.Play) error {
			text := s.textOf("app")
			onControlNode(p, func(h *recipes.Host) {
				h.After(h.Task(s.compile()), func(*recipes.Host, recipes.Result) error {
					log.Record(text)
					return nil
				})
			})
			return nil
		})
		result, err := shop.client.Apply(t.Context(), shop)
		if err != nil || strings.Contains(strings.Join(result.Warnings, ""), "as it was before a change") != warns || len(log.Lines) != 1 {
			t.Errorf("%s: the log has %q; warnings: %q; error: %v", script, log.Lines, result.Warnings, err)
		}
	}
}

// A build may get a file without any call that a trace shows.
func TestOldValueFromAnotherGoroutineFails(t *testing.T) {
	asks, answers := make(chan string), make(chan string)
	defer close(asks)
	go func() {
		for link := range asks {
			target, _ := os.Readlink(link) // a missing link shows in the result
			answers <- target
		}
	}()
	shop := newSite(t, "ln -sf new link", func(s *site, p *recipes.Play) error {
		s.addBuild(p)
		s.textOf("app")
		asks <- s.dir + "/link"
		target := <-answers
		return on(p, "web", func(h *recipes.Host) {
			h.After(ask(h), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "yes" {
					h.Do(file.Content{Path: s.dir + "/out", Body: target})
				}
				return nil
			})
		})
	})
	recipes.Must(0, os.Symlink("old", shop.dir+"/link"))
	shop.expectFailure(t.Context(), "/out on web is out of date")
}

func TestCacheAfterADelegatedReadKeepsTheOldFile(t *testing.T) {
	previous := ""
	shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
		return on(p, "web", func(h *recipes.Host) {
			h.Task(command.Read{Name: "list", Script: "ls", Directory: s.dir}).On(recipes.ControlNode(p.Inventory))
			if previous == "" {
				previous = s.textOf("app")
			}
			h.Task(s.compile()).On(recipes.ControlNode(p.Inventory))
			h.Do(file.Content{Path: s.dir + "/out", Body: previous})
		})
	})
	result, err := shop.client.Apply(withoutSource(t), shop)
	if err != nil || !strings.Contains(strings.Join(result.Warnings, ""), "/app may be out of date") {
		t.Errorf("warnings: %q; error: %v", result.Warnings, err)
	}
}

func TestListingOfALibraryAddsStages(t *testing.T) {
	shop := newSite(t, "mkdir -p parts; touch parts/new", func(s *site, p *recipes.Play) error {
		p.AddError(on(p, "builder", func(h *recipes.Host) { h.Do(s.compile()) }))
		for _, part := range list(s.dir + "/parts") {
			p.AddError(on(p, "web", func(h *recipes.Host) { h.Do(file.Content{Path: s.dir + "/out", Body: filepath.Base(part)}) }))
		}
		return nil
	})
	shop.expectSuccess(t.Context(), "new")
}

func TestFunctionGetsNoFileOfABuildWhoseTestsFail(t *testing.T) {
	shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
		s.addBuild(p)
		onControlNode(p, func(h *recipes.Host) { h.Do(command.Read{Name: "test", Script: "false"}) })
		text := s.textOf("app")
		return on(p, "web", func(h *recipes.Host) {
			sendIfNew(h, library.Sender{Host: h, Path: s.dir + "/out"}, text)
		})
	})
	shop.expectFailure(t.Context(), "test")
	_, err := os.Stat(shop.dir + "/out")
	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the host has got the file; error: %v", err)
	}
}

func TestFunctionWithoutFilesRunsAfterAFailureOfTheControlNode(t *testing.T) {
	for name, ctx := range map[string]context.Context{"with source": t.Context(), "without source": withoutSource(t)} {
		t.Run(name, func(t *testing.T) {
			shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
				s.addBuild(p)
				onControlNode(p, func(h *recipes.Host) { h.Do(command.Read{Name: "notify", Script: "false"}) })
				return on(p, "web", func(h *recipes.Host) {
					h.After(ask(h), func(h *recipes.Host, r recipes.Result) error {
						h.Do(file.Content{Path: s.dir + "/out", Body: r.Stdout})
						return nil
					})
				})
			})
			shop.expectFailure(ctx, "notify")
			got, err := os.ReadFile(shop.dir + "/out")
			if string(got) != "yes" {
				t.Errorf("the host has %q; error: %v", got, err)
			}
		})
	}
}

func TestFunctionKeepsItsChoiceFromBeforeTheStage(t *testing.T) {
	shop := newSite(t, rewrite+"; touch stamp", func(s *site, p *recipes.Play) error {
		_, err := os.Stat(s.dir + "/stamp")
		isFirstRun := err != nil
		s.addBuild(p)
		s.textOf("app")
		return on(p, "web", func(h *recipes.Host) {
			h.After(ask(h), func(h *recipes.Host, r recipes.Result) error {
				if isFirstRun && r.Stdout != "" {
					h.Do(file.Content{Path: s.dir + "/out", Body: "seeded"})
				}
				return nil
			})
		})
	})
	shop.expectSuccess(t.Context(), "seeded")
}
