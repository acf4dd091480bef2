package rebuildtest_test

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

// It has a file of its own, since a listing counts for all the recipes of one.
func TestPreconditionDoesNotHideAnEarlyListing(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		if !a.lacks("tag") {
			return errors.New("already released")
		}
		names := recipes.Must(filepath.Glob(a.dir + "/dist/*"))
		a.locally(p, "build", a.compile("touch tag"))
		return a.onWeb(p, func(h *recipes.Host) {
			h.Do(a.run("true"))
			for range names {
				h.Do(a.upload(h))
			}
		})
	})
	_ = a.expectError("already released")
}
