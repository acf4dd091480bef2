package buildstate

import (
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxSearched is the length in bytes of the longest text that is searched for repeats.
const maxSearched = 1 << 20

// Repetition is like [Comparison.Difference], but needs no First. It builds only if a file or a script looks like a
// list that several builds have filled, and finds only that.
func (c Comparison) Repetition() (*Difference, error) {
	suspects := slices.DeleteFunc(slices.Clone(c.Second), func(l Line) bool {
		return l.Kind == nil || !l.repeats() || l.Kind() == Other
	})
	return c.confirmGrowth(suspects)
}

// repeats searches only the host with the most text, since a list that a role fills is longest there.
func (l Line) repeats() bool {
	var longest []string
	for _, host := range slices.Sorted(maps.Keys(l.Texts)) {
		if length(l.Texts[host]) > length(longest) {
			longest = l.Texts[host]
		}
	}
	return isAllRepeated(longest) || slices.ContainsFunc(longest, hasRepeats)
}

// isAllRepeated reports whether no text is there only once, as when a host has each of some steps twice.
func isAllRepeated(texts []string) bool {
	counts := map[string]int{}
	for _, text := range texts {
		counts[text]++
	}
	return len(texts) > 0 && !slices.ContainsFunc(texts, func(text string) bool { return counts[text] == 1 })
}

// hasRepeats reports whether some lines come twice in a row, or some words three times. Two equal words are common,
// as in "root:root".
func hasRepeats(text string) bool {
	if len(text) > maxSearched || !utf8.ValidString(text) {
		return false
	}
	lines := slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return !strings.ContainsFunc(line, isInWord) })
	words := strings.FieldsFunc(text, func(r rune) bool { return !isInWord(r) && r != '.' }) // 0.0.0.0 is one word
	return hasRun(lines, 2) || hasRun(words, 3)
}

func isInWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// hasRun reports whether some sequence of items comes a number of times in a row.
func hasRun(items []string, times int) bool {
	for period := 1; period*times <= len(items); period++ {
		recurs := func(i int) bool { return i >= 0 && i+period < len(items) && items[i] == items[i+period] }
		for at := 0; at < len(items); at += period { // every run includes one of these
			from, to := at, at
			for recurs(from - 1) {
				from--
			}
			for recurs(to) {
				to++
			}
			if to-from >= period*(times-1) {
				return true
			}
		}
	}
	return false
}
