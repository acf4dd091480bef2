package facts_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
)

// byRelease writes a file that is named after the system, unless it refuses that.
type byRelease struct{ refuses string }

func (r byRelease) Build(p *recipes.Play) error { return p.On("all", r) }

func (r byRelease) On(h *recipes.Host) error {
	h.Do(file.Content{Path: "/first"})
	os, known := facts.OS().Of(h)
	if !known {
		return nil
	}
	if os.Is(r.refuses) {
		return errors.New("the system is not supported")
	}
	h.Do(file.Content{Path: "/" + os.ID})
	return nil
}

func TestOnlyAListingAssumesFacts(t *testing.T) {
	inv := recipestest.Inventory(t, "a\n")
	for _, c := range []struct {
		listing       bool
		refuses, want string
	}{
		{true, "", "file /first\nfile /debian\n"},
		{true, "debian", "file /first\n"},
		{false, "", "file /first\n"},
	} {
		ctx := t.Context()
		if c.listing {
			ctx = program.WithBuild(ctx, func(b *program.Build) { b.Listing = true })
		}
		play, err := recipes.BuildContext(ctx, nil, inv, nil, byRelease{c.refuses})
		if err != nil {
			t.Fatal(err)
		}
		if got := recipestest.Outline(play.Stages[0].Hosts[0]); got != c.want || len(play.Needs()) != 1 {
			t.Errorf("%+v: got %q, with the needs %v", c, got, play.Needs())
		}
	}
}
