// Package spelling finds the name that a typo stands for.
package spelling

import "fmt"

// Nearest returns the first candidate with the smallest edit distance to name, or "" if
// none is close.
func Nearest(name string, candidates []string) string {
	best, bound := "", min(len(name)-1, max(1, len(name)/3))
	for _, c := range candidates {
		if d := Distance(name, c); d <= bound && c != name {
			best, bound = c, d-1
		}
	}
	return best
}

// Distance returns the edit distance in bytes, counting adjacent swaps as one (optimal
// string alignment).
func Distance(a, b string) int {
	before, last := make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(a); i++ {
		now := make([]int, len(b)+1)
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
		before, last = last, now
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
