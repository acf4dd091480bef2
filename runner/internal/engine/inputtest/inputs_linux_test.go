package inputtest_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine/inputtest/library"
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
			shop.expectFailure(t.Context(), "/app as it was before the run changed it")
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

func TestFunctionWithEffectsFailsOnlyIfItsFileMayHaveChanged(t *testing.T) {
	outside := filepath.Join(t.TempDir(), "settings")
	for name, c := range map[string]struct {
		script   sh.Script
		alsoUses func()
		fails    bool
	}{
		"another file changes":     {"printf new >other", func() {}, false},
		"the content is the same":  {"printf old >app", func() {}, false},
		"the file changes":         {rewrite, func() {}, true},
		"its link changes":         {relink, func() {}, true},
		"Build tests for a file":   {"printf new >other", func() { _, _ = os.Stat("other") }, true},
		"Build lists a directory":  {"printf new >other", func() { list(".") }, true},
		"Build reads another file": {"printf new >other", func() { _, _ = os.ReadFile(outside) }, true},
	} {
		t.Run(name, func(t *testing.T) {
			a := &audit{}
			shop := newSite(t, c.script, func(s *site, p *recipes.Play) error {
				c.alsoUses()
				text := s.textOf("app")
				return on(p, "web", func(h *recipes.Host) {
					h.Task(s.compile()).On(recipes.ControlNode(p.Inventory))
					a.send(h, s.dir+"/out", text)
				})
			})
			shop.write(outside, "steady")
			if c.fails {
				shop.expectFailure(t.Context(), "has side effects")
			} else {
				shop.expectSuccess(t.Context(), "old")
			}
		})
	}
}

func TestCollectorWithoutSourceIsCalledOnceIfNoInputChanges(t *testing.T) {
	var answers []string
	shop := newSite(t, "printf new >other", func(s *site, p *recipes.Play) error {
		s.addBuild(p)
		text := s.textOf("app")
		return on(p, "web", func(h *recipes.Host) {
			h.Do(file.Content{Path: s.dir + "/out", Body: text})
			h.After(ask(h), func(_ *recipes.Host, r recipes.Result) error {
				answers = append(answers, r.Stdout)
				return nil
			})
		})
	})
	shop.expectSuccess(withoutSource(t), "old")
	if len(answers) != 1 {
		t.Errorf("the answers are %q", answers)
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
	_, err := os.Stat("out")
	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the host has got the file; error: %v", err)
	}
}
