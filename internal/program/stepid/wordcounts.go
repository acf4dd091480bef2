package stepid

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// A step with a random value, or with the keys of a map in any order, has other [Values] in each build. Its words
// still show whether a file has changed too.

// Words counts those of each line of a recipe.
type Words map[datum]int

// WordsOf leaves out the times of the clock. The number of items in a text counts as a word, so that a removal shows.
func WordsOf(steps []Step, clock Clock) Words {
	words := Words{}
	for _, s := range steps {
		for i, text := range s.WithoutSlowParts().Timeless().Texts {
			items := itemsIn(s.Texts[i]) // digits that look like a time may split a digest
			for _, word := range append(wordOrSign().FindAllString(clock.remove(text), -1), items) {
				for _, part := range endsOf(word) {
					words[datum{host: s.Host, line: s.Line, text: part}]++
				}
			}
		}
	}
	return words
}

// slowParts matches a UUID with a time, and a measured duration. Some of their words outlast [Confirmations].
var slowParts = lazyregexp.New(`(?i)[\da-f]{8}-[\da-f]{4}-[167][\da-f]{3}-[\da-f]{4}-[\da-f]{12}|(\d+[hm])*\d+\.\d+[µm]?s\b`)

// WithoutSlowParts returns the content without a UUID that has a time, and without measured durations.
func (c Content) WithoutSlowParts() Content {
	return c.rewritten(func(text string) string { return slowParts().ReplaceAllString(text, "0") })
}

// OnlyReordered reports whether two lists of steps have the same bytes, as after a loop over a map.
func OnlyReordered(a, b []Step) bool {
	count := func(steps []Step) (n [256]int) {
		for _, s := range steps {
			for _, c := range []byte(strings.Join(s.Timeless().Texts, "")) {
				n[c]++
			}
		}
		return n
	}
	return count(a) == count(b)
}

// AllAmong reports whether each step has an equal among others, apart from its times and the order of its text.
func AllAmong(steps, others []Step) bool {
	for _, s := range steps {
		equal := func(other Step) bool { return OnlyReordered([]Step{s}, []Step{other}) }
		if !slices.ContainsFunc(others, equal) {
			return false
		}
	}
	return true
}

// endsOf returns a word, and the ends of a long one, which may be a digest with a random value attached.
func endsOf(word string) []string {
	const size = 16 // more than the time in an ID such as a ULID
	if len(word) <= 2*size {
		return []string{word}
	}
	return []string{word, word[:size], word[len(word)-size:]}
}

func itemsIn(text string) string {
	return fmt.Sprint(len(strings.Fields(text))+strings.Count(text, ","), " items")
}

// DropOld removes the words that old has at least as often.
func (w Words) DropOld(old Words) {
	maps.DeleteFunc(w, func(word datum, n int) bool { return n <= old[word] })
}

// DropCounted removes those with a part from [Values.NewWords]. A digest may contain any small number, so one
// inside a word only counts if old has the same word with other digits.
func (w Words) DropCounted(old Words, counted map[string]bool) {
	hadLetters := map[string]bool{"": true}
	for word := range old {
		hadLetters[withoutDigits(word.text)] = true
	}
	for word := range w {
		for _, part := range lettersOrDigits().FindAllString(word.text, -1) {
			isNumber := withoutDigits(part) == ""
			if counted[part] && (!isNumber || hadLetters[withoutDigits(word.text)]) {
				delete(w, word)
			}
		}
	}
}

func withoutDigits(text string) string {
	return strings.Join(strings.FieldsFunc(text, unicode.IsDigit), "")
}

// KeepEqual removes those that other has more or less often.
func (w Words) KeepEqual(other Words) {
	maps.DeleteFunc(w, func(word datum, n int) bool { return n != other[word] })
}

// Confirm keeps those that each further build has equally often.
func (w Words) Confirm(ctx context.Context, build func() Words) {
	if len(w) == 0 {
		return
	}
	for range Confirmations(ctx) {
		w.KeepEqual(build())
		if len(w) == 0 {
			return
		}
	}
	if ctx.Err() != nil {
		clear(w)
	}
}

// Lines returns those of some values that are from the lines of the words.
func (w Words) Lines(of Values) Values {
	lines := Values{}
	for word := range w {
		lines[word] = word.text
	}
	return of.FromLinesOf(lines)
}
