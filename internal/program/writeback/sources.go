package writeback

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

const (
	shortDigest = 7 // hex digits, as in the name of a release
	minQuote    = 5 // bytes; a text may have less by chance
)

// Sources returns the watched files that a step seems to have got its new texts from.
func (w Watch) Sources(old, now []string) []string {
	had, gained := countWords(old...), countWords(now...)
	maps.DeleteFunc(gained, func(word string, n int) bool { return n <= had[word] })
	sources := slices.Concat(w.Quoted(old, now), w.withMostOf(gained))
	slices.Sort(sources)
	return slices.Compact(sources)
}

// Quoted is like Sources, but needs the whole content of a file.
func (w Watch) Quoted(old, now []string) []string {
	before, after := unquoted(strings.Join(old, "\x00")), unquoted(strings.Join(now, "\x00"))
	return w.filter(func(_ string, v version) bool {
		if v.isUnread() {
			return slices.ContainsFunc(now, func(text string) bool { return int64(len(text)) == v.info.Size() })
		}
		isPart := len(v.unquoted) >= minQuote && strings.Contains(after, v.unquoted) && !strings.Contains(before, v.unquoted)
		return isPart || slices.Contains(now, v.body)
	})
}

// withMostOf returns the files that have the most of some words in their content, their name or their SHA-256.
func (w Watch) withMostOf(words map[string]int) []string {
	starts := map[string]int{}
	for word := range words {
		starts[word[:min(len(word), shortDigest)]] = 1
	}
	scores, best := map[string]int{}, 1
	for path, v := range w {
		digest := fmt.Sprintf("%x", sha256.Sum256([]byte(v.body)))
		scores[path] = starts[digest[:shortDigest]]
		for word := range countWords(v.body, filepath.Base(path)) {
			scores[path] += min(words[word], 1)
		}
		best = max(best, scores[path])
	}
	return w.filter(func(path string, _ version) bool { return scores[path] == best })
}

// countWords ignores case, the present time, and the "v" of a version. It reads only the start of a long text.
func countWords(texts ...string) map[string]int {
	counts := map[string]int{}
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for _, text := range stepid.Of(texts).Timeless().Texts {
		for word := range strings.FieldsFuncSeq(strings.ToLower(text[:min(len(text), maxSize)]), separates) {
			counts[strings.TrimPrefix(word, "v")]++
		}
	}
	return counts
}
