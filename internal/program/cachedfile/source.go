package cachedfile

import (
	"maps"
	"os"
	"slices"
	"strings"
)

// This file looks for a file's old content in a step. Unless the recipe is known to cache the file, the step must
// contain all of it, since a single word can match by chance.

const (
	minUnique   = 32       // bytes; a text this long is unlikely to match by chance
	maxSearched = 64 << 10 // bytes; a text that exceeds the file by more is not searched
)

// Use is a step that has run.
type Use struct {
	Texts  []string
	Body   string // of the file that it writes, if any
	Stages int    // only a change within that many counts
	Exact  bool   // each text is a whole file, so a match within one means nothing
}

// HasChanges reports whether any file differs from its first version, as of the last Refresh.
func (w *Watch) HasChanges() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return anyFile(w.files, (*watched).changed) || anyFile(w.copies.files, (*watched).changed)
}

func anyFile(files map[string]*watched, test func(*watched) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(files)), test)
}

// SourceOf returns a changed file, if a step has all of its first version or the digest, and nothing of the new
// one. It ignores a file whose old content may have come from another known file, or from one of some other texts.
func (w *Watch) SourceOf(u Use, others func() []string) (Change, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var names []string
	for name, f := range w.files {
		if f.changed() && f.changedAt <= u.Stages && f.isOnlyOldIn(u) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range names {
		f := w.files[name]
		if !w.stillHas(f.first) && !f.isQuotedIn(others()) {
			return f.change(name), true
		}
	}
	copied := w.copies.outdating(u)
	for _, name := range slices.Sorted(maps.Keys(copied)) {
		f := w.copies.files[name]
		if !w.stillHas(f.first) && !Quotes(others(), copied[name]) {
			return f.change(name), true
		}
	}
	return Change{}, false
}

// AddSources takes files that the recipe reads. [Watch.SourceOf] ignores old content that one of them still has.
func (w *Watch) AddSources(paths []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range paths {
		w.addSource(name)
	}
}

func (w *Watch) addSource(name string) {
	if w.sources == nil {
		w.sources = map[string]bool{}
	}
	w.sources[name] = true
}

func (w *Watch) stillHas(v version) bool {
	for name := range w.sources {
		info, err := os.Stat(name)
		if err == nil && info.Size() == v.size && read(name).sum == v.sum {
			return true
		}
	}
	return anyFile(w.files, func(f *watched) bool { return f.latest.sum == v.sum })
}

func (f *watched) isOnlyOldIn(u Use) bool {
	if u.Exact {
		return isRare(f.first.text) && f.first.isAmong(u.Texts) && !f.latest.isAmong(u.Texts)
	}
	return f.first.isWholeIn(u) && !f.hasNew(u.Texts)
}

// isRare reports whether a text is unlikely to match by chance.
func isRare(text string) bool { return len(text) >= minUnique || isDistinctive(text) }

// isWholeIn ignores a short text without a digit, unless the step writes just that. It also ignores a version
// number within a path, where it often names an earlier release.
func (v version) isWholeIn(u Use) bool {
	if v.text == "" {
		return false
	}
	rare := isRare(v.text)
	if strings.TrimSpace(u.Body) == v.text || rare && v.isAmong(u.Texts) {
		return true
	}
	return slices.ContainsFunc(u.Texts, func(text string) bool {
		if len(text) > len(v.text)+maxSearched {
			return false
		}
		isPath := strings.HasPrefix(text, "/") && !strings.ContainsAny(text, " \n")
		return strings.Contains(text, v.sum[:shortSum]) || rare && !isPath && contains(text, v.text)
	})
}
