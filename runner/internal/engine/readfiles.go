package engine

import (
	"os"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/recipes"
)

// readFiles has the files that a recipe's source names in its reads, by path. A function of After that
// cannot be tested does not fail the run for one that is unchanged.
type readFiles map[string]filestamp.Stamp

// watchReads takes a build before its stages run.
func (b *builder) watchReads(play *recipes.Play) {
	outline := program.OutlineOf(play.Context())
	if outline.Hides() || b.nextLocalStage(play) < len(play.Stages) {
		b.late.files = cachedfile.SnapshotOf(outline.ReadPaths())
	}
	if !outline.Hides() {
		return
	}
	for _, path := range outline.ReadPaths() {
		_, watched := b.readFiles[path]
		info, err := os.Stat(path)
		if !watched && (err != nil || info.Mode().IsRegular()) {
			b.readFiles[path] = filestamp.Take(path)
		}
	}
}

func (files readFiles) unchanged() map[string]bool {
	unchanged := map[string]bool{}
	for path, stamp := range files {
		if stamp.Current() {
			unchanged[path] = true
		}
	}
	return unchanged
}
