// Package cachedfile tests the steps that get a local file from a recipe's own cache, such as a sync.OnceValue.
// A new build has the same steps then, so the only way to find old content is to compare them with the file.
// If its path is unknown, the files that the changing steps name take its place.
package cachedfile

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"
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
func (c Cache) Problem() string { return "the code at " + c.Line + " reads a local file " + OnlyOnce }

// OnlyOnce ends the description of a cache.
const OnlyOnce = "only once, so it misses the changes of the run; read the file each time, or before the run if you need the old content"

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

	// Only for [Watch.SourceOf]:
	copies  copies
	sources map[string]bool // further paths from which a step may have its content
}

type watched struct {
	first, latest version
	changedAt     int      // the number of stages that had run when it last changed
	lost, gained  []string // see [version.marks]

	builtWith map[string]string // its digest when a step was first built, by the key of that
}

// Refresh looks at the files after a number of stages. The first call for a file must precede its changes.
func (w *Watch) Refresh(caches []Cache, stages int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range caches {
		for _, name := range c.Paths {
			w.add(name)
		}
	}
	w.refresh(stages)
}

// Add precedes a step that may change some files. It leaves out the large ones, since nothing may have read them.
func (w *Watch) Add(paths []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range paths {
		if fits(name, maxText) {
			w.add(name)
		} else {
			w.addSource(name)
		}
	}
}

// Follow is like Add, for a file of any size that a recipe has read.
func (w *Watch) Follow(path string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.add(path)
}

func (w *Watch) add(name string) {
	if w.files == nil {
		w.files = map[string]*watched{}
	}
	if w.files[name] == nil {
		first := read(name)
		w.files[name] = &watched{first: first, latest: first, builtWith: map[string]string{}}
	}
}

func (w *Watch) refresh(stages int) {
	for name, f := range w.files {
		f.refresh(name, stages)
	}
	for name, f := range w.copies.files {
		f.refresh(name, stages)
	}
}

func (f *watched) refresh(name string, stages int) {
	if f.latest.stamp.Renew() {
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

// NoteBuilt follows Refresh, and says that a step with some key has the cache's value by now.
func (w *Watch) NoteBuilt(c Cache, key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range c.Paths {
		f := w.files[name]
		if _, seen := f.builtWith[key]; !seen {
			f.builtWith[key] = f.latest.sum
		}
	}
}

// HasLost reports whether the texts of a step have the old content of any file, and not its new one.
func (w *Watch) HasLost(texts []string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refresh(0)
	return len(w.outdating(texts, 0)) > 0
}

// Explains reports whether the texts of a step have the new content of a watched file. If the step names the file,
// one of the numbers that have changed is enough.
func (w *Watch) Explains(texts []string, name string, named bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	f := w.files[name]
	old, now := numbersIn(f.first.text), numbersIn(f.latest.text)
	for number := range numbersIn(strings.Join(texts, " ")) {
		if named && old[number] != now[number] {
			return true
		}
	}
	return f.hasNew(texts)
}

// Increments reports whether a watched file is a number that has grown by one, and some texts have that sum.
func (w *Watch) Increments(texts []string, name string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	old, now := w.files[name].first.text, w.files[name].latest.text
	n, err := strconv.Atoi(old)
	return err == nil && now == strconv.Itoa(n+1) && containsAny(texts, []string{now, old + "+1", old + " + 1"})
}

func numbersIn(text string) map[string]int {
	counts := map[string]int{}
	for number := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsDigit(r) }) {
		counts[number]++
	}
	return counts
}

// Outdating returns the files that have lost some of the texts within a number of stages, as of the last Refresh.
func (w *Watch) Outdating(texts []string, stages int) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.outdating(texts, stages)
}

func (w *Watch) outdating(texts []string, stages int) (names []string) {
	for name, f := range w.files {
		if f.changed() && f.changedAt <= stages && f.isQuotedIn(texts) && !f.hasNew(texts) {
			names = append(names, name)
		}
	}
	return names
}

// Judge compares a step with the files as of the last Refresh, which must have had the cache. It also returns
// those that make it [Stale].
func (w *Watch) Judge(c Cache, key string, texts []string) (worst Verdict, stale []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	complete := c.Complete && !slices.ContainsFunc(c.Paths, func(name string) bool { return w.files[name].isIrregular() })
	if !complete && !c.Preset {
		worst, stale = Unknown, w.outdating(texts, c.StagesBefore)
	}
	if slices.ContainsFunc(c.Paths, func(name string) bool { return w.files[name].latest.isAmong(texts) }) {
		key = "" // it sends that one of the cache's files, so only old content counts against it
	}
	for _, name := range c.Paths {
		verdict := w.files[name].judge(c, key, texts)
		worst = max(worst, verdict)
		if verdict == Stale {
			stale = append(stale, name)
		}
	}
	if len(stale) > 0 {
		return Stale, stale
	}
	return worst, nil
}

func (f *watched) changed() bool { return f.latest.sum != f.first.sum }

func (f *watched) isIrregular() bool { return f.latest.sum == "" && !f.latest.missing }

func (f *watched) hasOld(texts []string) bool {
	return containsAny(texts, f.lost) || f.first.isAmong(texts)
}

// isQuotedIn is like hasOld, but ignores a very short content within a longer text.
func (f *watched) isQuotedIn(texts []string) bool {
	return f.first.isAmong(texts) || slices.ContainsFunc(f.lost, func(mark string) bool { return Quotes(texts, mark) })
}

func (f *watched) hasNew(texts []string) bool {
	return containsAny(texts, f.gained) || f.latest.isAmong(texts)
}

func (f *watched) judge(c Cache, key string, texts []string) Verdict {
	switch {
	case f.isIrregular():
		return Unknown
	case !f.changed():
		return Current
	}
	hasOld, hasNew := f.hasOld(texts), f.hasNew(texts)
	sum, seen := f.builtWith[key]
	outdated := seen && sum != f.latest.sum // a digest looks like a use of an unchanged part
	switch {
	case !hasOld && (hasNew || c.Preset):
		return Current
	case (hasOld || outdated) && !hasNew && !c.Preset && f.changedAt <= c.StagesBefore:
		return Stale
	}
	return Unknown
}
