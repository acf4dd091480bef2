package inputtest_test

import (
	"os"
	"os/exec"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
)

// buildAndPublish has a later local script, which may use any file of the first.
func (s *site) buildAndPublish(p *recipes.Play) {
	s.addBuild(p)
	onControlNode(p, func(h *recipes.Host) {
		h.Do(command.Run{Name: "publish", Script: "cp app out", Directory: s.dir})
	})
}

func TestBuildThatRemovesFilesUnseenStops(t *testing.T) {
	const lost = "bundle was removed or overwritten while Build ran again"
	remove := os.RemoveAll
	for name, clean := range map[string]func(path string) error{
		"a library": remove,
		"a program": func(path string) error { return exec.Command("rm", "-f", path).Run() },
	} {
		t.Run(name, func(t *testing.T) {
			shop := newSite(t, "echo new >bundle", func(s *site, p *recipes.Play) error {
				s.textOf("app")
				s.buildAndPublish(p)
				return clean(s.dir + "/bundle")
			})
			shop.expectFailure(t.Context(), lost)
			shop.expectFailure(withoutSource(t), lost)
		})
	}
}

func TestFileThatAnotherProgramRemovesIsNoFailure(t *testing.T) {
	var removed atomic.Bool
	requests, done := make(chan string), make(chan error)
	defer close(requests)
	go func() {
		for path := range requests {
			done <- os.Remove(path)
		}
	}()
	shop := newSite(t, "echo busy >lock", func(s *site, p *recipes.Play) error {
		s.buildAndPublish(p)
		requests <- s.dir + "/lock"
		if <-done == nil {
			removed.Store(true)
		}
		return nil
	})
	shop.expectSuccess(withoutSource(t), "old")
	if !removed.Load() {
		t.Error("no build has followed the stage")
	}
}
