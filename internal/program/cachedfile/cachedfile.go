// Package cachedfile tests the steps that get a local file from a recipe's own cache, such as a sync.OnceValue.
// A new build has the same steps then, so the only way to find old content is to compare them with the file.
package cachedfile

import (
	"path"
	"sync"
)

// Cache is code that reads local files in the first build only.
type Cache struct {
	Line     string
	Uses     map[string]bool // the lines that get its value, as in "recipe.go:12"
	Paths    []string
	Complete bool // it reads no other paths
	Preset   bool // it had a value before the run, from a parameter or an earlier run

	// StagesBefore is how many stages the recipe adds before the read. It expects the files that those make.
	StagesBefore int
}

// Reaches reports whether the cache gives a value to a line, which may have a directory.
func (c Cache) Reaches(line string) bool { return c.Uses[path.Base(line)] }

// Problem explains why a step is out of date.
func (c Cache) Problem() string {
	return "the code at " + c.Line + " reads a local file only once, so it misses the changes of the run; " +
		"read the file each time, or before the run if you need the old content"
}

// Verdict says whether a step has the present content of the files. A higher one is worse.
type Verdict int

const (
	Current Verdict = iota
	Unknown         // a path is unknown, or the step does not show which content it has, or it may need the old one
	Stale
)

// Watch follows the files of caches during a run. The zero value is ready. It is safe for concurrent use.
type Watch struct {
	mu    sync.Mutex
	files map[string]*watched
}

type watched struct {
	first, latest version
	changedAt     int      // the number of stages that had run when it last changed
	lost, gained  []string // see [version.marks]
}

// Refresh looks at the files after a number of stages. The first call for a file must precede its changes.
func (w *Watch) Refresh(caches []Cache, stages int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.files == nil {
		w.files = map[string]*watched{}
	}
	for _, c := range caches {
		for _, name := range c.Paths {
			if w.files[name] == nil {
				first := read(name)
				w.files[name] = &watched{first: first, latest: first}
			}
			w.files[name].refresh(name, stages)
		}
	}
}

func (f *watched) refresh(name string, stages int) {
	if f.latest.stamp.Current() {
		return
	}
	now := read(name)
	if now.missing { // a cleanup does not outdate what was read
		return
	}
	if now.sum != f.latest.sum {
		f.changedAt = stages
	}
	f.latest = now
	f.lost, f.gained = f.first.marks(now), now.marks(f.first)
}

// Judge compares the texts of a step with the files as of the last Refresh, which must have had the cache.
func (w *Watch) Judge(c Cache, texts []string) (worst Verdict) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !c.Complete && !c.Preset {
		worst = Unknown
	}
	for _, name := range c.Paths {
		worst = max(worst, w.files[name].judge(c, texts))
	}
	return worst
}

func (f *watched) judge(c Cache, texts []string) Verdict {
	switch {
	case f.latest.sum == "" && !f.latest.missing:
		return Unknown
	case f.latest.sum == f.first.sum:
		return Current
	}
	hasOld := containsAny(texts, f.lost) || f.first.isAmong(texts)
	hasNew := containsAny(texts, f.gained) || f.latest.isAmong(texts)
	switch {
	case !hasOld && (hasNew || c.Preset):
		return Current
	case hasOld && !hasNew && !c.Preset && f.changedAt <= c.StagesBefore:
		return Stale
	}
	return Unknown
}
