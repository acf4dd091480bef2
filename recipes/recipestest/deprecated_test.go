package recipestest_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
)

func TestOldNamesForward(t *testing.T) {
	world := recipestest.Imagine(t, web(t, "hello"))
	world.Fail("web01", "unit nginx")
	recipestest.Golden(t, "failed.txt", world.Apply())
	if got := world.Owed("web01"); !slices.Equal(got, []string{"reload nginx"}) {
		t.Errorf("Owed = %q", got)
	}
	recipestest.Golden(t, "changed.txt", recipestest.ImagineAfter(t, web(t, "hello"), web(t, "good morning")).Apply())
}
