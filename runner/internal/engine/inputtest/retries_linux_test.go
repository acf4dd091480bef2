package inputtest_test

import (
	"crypto/rand"
	"encoding/hex"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	library "github.com/hrun-dev/hrun/runner/internal/engine/inputtest/library_test"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const refusedBefore = "an earlier run has failed for the old content"

func TestRetryWithTheSameCacheFailsAgain(t *testing.T) {
	t.Run("in a library", func(t *testing.T) {
		var cached func() string
		shop := newSite(t, "[ -e previous ] || cp app previous; "+rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			p.AddError(on(p, "web", func(h *recipes.Host) { h.Do(file.Content{Path: s.dir + "/constant", Body: "old"}) }))
			return s.send(p, cached())
		})
		cached = library.Cached(shop.dir + "/app")
		shop.expectFailure(t.Context(), "is out of date")
		shop.expectFailure(t.Context(), refusedBefore)
		shop.expectFailure(t.Context(), refusedBefore)
		cached = library.Cached(shop.dir + "/app")
		shop.expectSuccess(t.Context(), "new")
		cached = func() string { return "old" } // a deliberate rollback
		shop.expectSuccess(t.Context(), "old")
	})
	t.Run("in a loop", func(t *testing.T) {
		var cached func() string
		shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			return on(p, "web", func(h *recipes.Host) {
				for name, body := range map[string]string{"out": cached(), "other": "steady"} {
					h.Do(file.Content{Path: s.dir + "/" + name, Body: body})
				}
			})
		})
		cached = library.Cached(shop.dir + "/app")
		shop.expectFailure(t.Context(), "is out of date")
		shop.expectFailure(t.Context(), refusedBefore)
	})
	t.Run("beside a step that reads the file each time", func(t *testing.T) {
		var cached func() string
		shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			bodies := map[string]string{"out": cached(), "other": string(recipes.Must(os.ReadFile(s.dir + "/app")))}
			return on(p, "web", func(h *recipes.Host) {
				for name, body := range bodies {
					h.Do(file.Content{Path: s.dir + "/" + name, Body: body})
				}
			})
		})
		cached = library.Cached(shop.dir + "/app")
		shop.expectFailure(t.Context(), "is out of date")
		shop.expectFailure(t.Context(), refusedBefore)
	})
	t.Run("unless it is filled again", func(t *testing.T) {
		var cached func() string
		shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			p.AddError(on(p, "web", func(h *recipes.Host) { h.Do(file.Content{Path: s.dir + "/constant", Body: "old"}) }))
			return s.send(p, strings.ToUpper(cached()))
		})
		cached = library.Cached(shop.dir + "/app")
		shop.expectFailure(t.Context(), "is out of date")
		cached = library.Cached(shop.dir + "/app")
		shop.expectSuccess(t.Context(), "NEW")
	})
	t.Run("in the recipe", func(t *testing.T) {
		var once sync.Once
		var kept []byte
		shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
			s.addBuild(p)
			once.Do(func() { kept = recipes.Must(os.ReadFile(s.dir + "/app")) })
			return on(p, "web", func(h *recipes.Host) { h.Do(file.Content{Path: s.dir + "/out", Body: string(kept)}) })
		})
		shop.expectFailure(t.Context(), "is out of date")
		shop.expectFailure(t.Context(), refusedBefore)

		shop.script = "true"
		shop.write("app", "old")
		shop.expectSuccess(t.Context(), "old")
	})
}

func TestRetryFailsWhateverFormTheContentHas(t *testing.T) {
	const large = "| head -c 1200000 >app"
	for name, c := range map[string]struct {
		before string
		script sh.Script
		form   func(string) string
	}{
		"beside a random value": {"old", rewrite, func(text string) string { return text + " " + rand.Text() }},
		"encoded":               {"old", rewrite, func(text string) string { return hex.EncodeToString([]byte(text)) }},
		"a part":                {"old", rewrite, func(text string) string { return text[:2] }},
		"a large file":          {strings.Repeat("old\n", 300_000), "yes new " + large, func(text string) string { return text }},
	} {
		t.Run(name, func(t *testing.T) {
			var cached func() string
			shop := newSite(t, c.script, func(s *site, p *recipes.Play) error {
				s.addBuild(p)
				return on(p, "web", func(h *recipes.Host) {
					sent := h.Task(file.Content{Path: s.dir + "/out", Body: c.form(cached())})
					h.Task(command.Run{Name: "restart", Script: "true"}).IfChanged(sent)
				})
			})
			shop.write("app", c.before)
			cached = library.Cached(shop.dir + "/app")
			shop.expectFailure(t.Context(), "is out of date")
			shop.expectFailure(t.Context(), refusedBefore)

			cached = library.Cached(shop.dir + "/app")
			cached() // hrun does not see this read
			_, err := shop.client.Apply(t.Context(), shop)
			if err != nil {
				t.Errorf("with the new content: %v", err)
			}
		})
	}
}

func TestRefusalOutlastsARunWithoutTheCachedStep(t *testing.T) {
	for name, inAfter := range map[string]bool{"beside a listed step": false, "beside one of After": true} {
		t.Run(name, func(t *testing.T) {
			var once sync.Once
			var kept []byte
			sendsCached := true
			shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
				put := func(h *recipes.Host, name, body string) { h.Do(file.Content{Path: s.dir + "/" + name, Body: body}) } // one line for all steps
				s.addBuild(p)
				once.Do(func() { kept = recipes.Must(os.ReadFile(os.Getenv("APP"))) })
				p.AddError(on(p, "web", func(h *recipes.Host) {
					if !inAfter {
						put(h, "other", s.textOf("app"))
						return
					}
					h.After(ask(h), func(h *recipes.Host, _ recipes.Result) error {
						put(h, "other", s.textOf("app"))
						return nil
					})
				}))
				if sendsCached {
					p.AddError(on(p, "web", func(h *recipes.Host) { put(h, "out", string(kept)) }))
				}
				onControlNode(p, func(h *recipes.Host) { h.Do(command.Run{Name: "count", Script: "echo >>runs", Directory: s.dir}) })
				runs := s.textOf("runs") // this causes a new build
				return on(p, "web", func(h *recipes.Host) { h.Do(file.Content{Path: s.dir + "/count", Body: runs}) })
			})
			shop.write("runs", "")
			t.Setenv("APP", shop.dir+"/app") // so the source shows the path
			shop.expectFailure(t.Context(), "is out of date")
			sendsCached = false
			shop.expectSuccess(t.Context(), "old")
			sendsCached = true
			shop.expectFailure(t.Context(), refusedBefore)
		})
	}
}

func TestRefusalOutlastsARestoredFile(t *testing.T) {
	var cached func() string
	shop := newSite(t, rewrite, func(s *site, p *recipes.Play) error {
		s.addBuild(p)
		return s.send(p, cached())
	})
	cached = library.Cached(shop.dir + "/app")
	shop.expectFailure(t.Context(), "is out of date")
	shop.script = "printf old >app"
	shop.expectSuccess(t.Context(), "old")
	shop.script = "printf newer >app"
	shop.expectFailure(t.Context(), refusedBefore)
}
