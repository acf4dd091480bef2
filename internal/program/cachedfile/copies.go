package cachedfile

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// A file may be too large to keep, or no task may name it, as with the output of a bundler. If a step has an exact
// copy of such a file, hrun finds the file by its size, and confirms it by its digest.

// copies follows those files, by their real paths. The zero value is ready.
type copies struct {
	searched map[string]bool // directories
	bySize   map[int64]*sameSize
	files    map[string]*watched // their first versions have no text
	digests  map[string]string   // by text, since each host and each script asks for the same ones
}

// sameSize has the files of one size. They are only read once a step has a text of that size.
type sameSize struct {
	unread []string
	bySum  map[string]map[string]version // by digest, and then by path
}

// AddCopies precedes a step that may change the files below some directories. It watches those that are equal to
// one of the texts of later steps. It searches each directory only once.
func (w *Watch) AddCopies(dirs, texts []string) {
	texts = slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return !isRare(text) })
	if len(texts) == 0 {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.copies.search(dirs)
	for _, text := range texts {
		w.copies.add(text)
	}
}

func (c *copies) search(dirs []string) {
	if c.searched == nil {
		c.searched = map[string]bool{}
		c.bySize = map[int64]*sameSize{}
		c.files = map[string]*watched{}
		c.digests = map[string]string{}
	}
	var roots []string
	for _, dir := range dirs {
		root := paths.Real(dir)
		if !c.searched[root] {
			c.searched[root] = true
			roots = append(roots, root)
		}
	}
	for path, info := range nearby.Files(roots) {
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
	for path, first := range group.bySum[c.digestOf(text)] {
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

// outdating returns the texts of a step that a changed file has held, by its path. It leaves out a file if the step
// also has its latest version.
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
			bySum[c.digestOf(text)] = text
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

func (c *copies) digestOf(text string) string {
	digest, known := c.digests[text]
	if !known {
		digest = fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
		c.digests[text] = digest
	}
	return digest
}
