package cachedfile

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/nearby"
)

// A file may be too large to keep, or no task may name it, as with the output of a bundler. If a step has an exact
// copy of such a file, the size of that copy finds it.

// copies follows those files, by their real paths. The zero value is ready.
type copies struct {
	searched map[string]bool // directories
	bySize   map[int64]*sameSize
	files    map[string]*watched // their first versions have no text
}

// sameSize has the files of one size. They are only read once a step has a text of that size.
type sameSize struct {
	unread []string
	bySum  map[string]map[string]version
}

// AddCopies precedes a step that may change the files below some directories. It watches those that are equal to
// one of the texts of later steps. It searches each directory only once.
func (w *Watch) AddCopies(dirs, texts []string) {
	distinct := map[string]bool{}
	for _, text := range texts {
		if isRare(text) {
			distinct[text] = true
		}
	}
	if len(distinct) == 0 {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.copies.search(dirs)
	for text := range distinct {
		w.copies.add(text)
	}
}

func (c *copies) search(dirs []string) {
	if c.searched == nil {
		*c = copies{map[string]bool{}, map[int64]*sameSize{}, map[string]*watched{}}
	}
	dirs = slices.DeleteFunc(slices.Clone(dirs), func(dir string) bool { return c.searched[dir] })
	for _, dir := range dirs {
		c.searched[dir] = true
	}
	for path, info := range nearby.Files(dirs) {
		group := c.bySize[info.Size()]
		if group == nil {
			group = &sameSize{}
			c.bySize[info.Size()] = group
		}
		group.unread = append(group.unread, path)
	}
}

func (c *copies) add(text string) {
	group := c.bySize[int64(len(text))]
	if group == nil {
		return
	}
	group.readAll()
	for path, first := range group.bySum[digestOf(text)] {
		if c.files[path] == nil {
			c.files[path] = &watched{first: first, latest: first}
		}
	}
}

func (g *sameSize) readAll() {
	if g.bySum == nil {
		g.bySum = map[string]map[string]version{}
	}
	for _, path := range g.unread {
		v := read(path)
		v.text = ""
		if g.bySum[v.sum] == nil {
			g.bySum[v.sum] = map[string]version{}
		}
		g.bySum[v.sum][path] = v
	}
	g.unread = nil
}

// outdating returns the changed files whose first version a step has, and not their latest, with that text.
func (c *copies) outdating(u Use) map[string]string {
	changed := maps.Clone(c.files)
	maps.DeleteFunc(changed, func(_ string, f *watched) bool { return !f.changed() || f.changedAt > u.Stages })
	sizes := map[int64]bool{}
	for _, f := range changed {
		sizes[f.first.size] = true
		sizes[f.latest.size] = true
	}
	bySum := map[string]string{}
	for _, text := range u.Texts {
		if sizes[int64(len(text))] {
			bySum[digestOf(text)] = text
		}
	}
	found := map[string]string{}
	for path, f := range changed {
		old, hasOld := bySum[f.first.sum]
		_, hasNew := bySum[f.latest.sum]
		if hasOld && !hasNew {
			found[path] = old
		}
	}
	return found
}

func digestOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
