package recipes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

// census resets its results in each build, so a run must not build it again to compare it.
type census struct{ results map[string]string }

func (c *census) withDefault(h *recipes.Host) {
	c.results = map[string]string{}
	version := "none"
	h.After(recipes.Step{}, func(h *recipes.Host, r recipes.Result) error {
		version, c.results[h.Name] = r.Stdout, r.Stdout
		return nil
	})
	h.Do(note{Name: version})
}

func (c *census) withTwoUses(h *recipes.Host) {
	c.results = map[string]string{}
	version := "none"
	h.After(recipes.Step{}, func(h *recipes.Host, r recipes.Result) error {
		version = r.Stdout
		c.results[h.Name] = version
		return nil
	})
	h.Do(note{Name: version})
}

func TestSourceDecidesIfNoRunCanCompare(t *testing.T) {
	_, err := build(t, new(census).withDefault)
	if !strings.Contains(fmt.Sprint(err), "reads version before") {
		t.Errorf("error: %v", err)
	}
	s, err := build(t, new(census).withTwoUses)
	if err != nil {
		t.Fatal(err)
	}
	if warnings := s.Play().Warnings; !strings.Contains(fmt.Sprint(warnings), "may set version") {
		t.Errorf("warnings: %q", warnings)
	}
}
