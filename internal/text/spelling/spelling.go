// Package spelling finds the name that a typo stands for.
package spelling

import (
	"fmt"
	"slices"
)

// Nearest returns the first candidate with the smallest edit distance to name, or "" if
// none is close.
func Nearest(name string, candidates []string) string {
	best, bound := "", min(len(name)-1, max(1, len(name)/3))
	for _, c := range candidates {
		if d := Within(name, c, bound); d <= bound && c != name {
			best, bound = c, d-1
		}
	}
	return best
}

// Distance returns the edit distance in bytes, counting adjacent swaps as one (optimal
// string alignment).
func Distance(a, b string) int { return Within(a, b, len(a)+len(b)) }

// Within returns the [Distance] if it is at most a bound, and otherwise any greater number. It is
// much faster for names that are far apart, or that have a long part in common.
func Within(a, b string, bound int) int {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	if max(len(a)-len(b), len(b)-len(a)) > bound {
		return bound + 1
	}
	var space [3 * 48]int
	rows, width := space[:], len(b)+1
	if 3*width > len(rows) {
		rows = make([]int, 3*width)
	}
	before, last, now := rows[:width], rows[width:2*width], rows[2*width:3*width]
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(a); i++ {
		now[0] = i
		for j := 1; j <= len(b); j++ {
			replace := last[j-1]
			if a[i-1] != b[j-1] {
				replace++
			}
			now[j] = min(replace, last[j]+1, now[j-1]+1)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				now[j] = min(now[j], before[j-2]+1)
			}
		}
		if slices.Min(now) > bound {
			return bound + 1
		}
		before, last, now = last, now, before
	}
	return last[len(b)]
}

// Suggestion returns a question to append to a message, or "" if nearest is empty.
func Suggestion(nearest string) string {
	if nearest == "" {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", nearest)
}
