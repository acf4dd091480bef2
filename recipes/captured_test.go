package recipes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

// census resets its results in each build.
type census struct {
	results map[string]string
	text    *strings.Builder
	entries int
}

func (c *census) withDefault(h *recipes.Host) {
	c.results = map[string]string{}
	version := "none"
	h.After(recipes.Step{}, func(h *recipes.Host, r recipes.Result) error {
		version, c.results[h.Name] = r.Stdout, r.Stdout
		return nil
	})
	h.Do(note{Name: version})
}

// Another call would count twice.
func (c *census) withText(h *recipes.Host) {
	h.After(recipes.Step{}, func(_ *recipes.Host, r recipes.Result) error {
		c.entries++
		c.text.WriteString(r.Stdout)
		return nil
	})
	h.Do(note{Name: "found " + fmt.Sprint(c.text)})
}

func TestSourceDecidesIfNoRunCanCompare(t *testing.T) {
	_, err := build(t, new(census).withDefault)
	if !strings.Contains(fmt.Sprint(err), "reads version before") {
		t.Errorf("error: %v", err)
	}
	s, err := build(t, (&census{text: &strings.Builder{}}).withText)
	if err != nil {
		t.Fatal(err)
	}
	if warnings := s.Play().Warnings; !strings.Contains(fmt.Sprint(warnings), "may set text") {
		t.Errorf("warnings: %q", warnings)
	}
}
