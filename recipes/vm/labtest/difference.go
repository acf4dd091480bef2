package labtest

import (
	"slices"
	"strings"
)

// Difference lists the lines that only one of two texts has: "-" for a, "+" for b.
func Difference(a, b string) string {
	as, bs := slices.Collect(strings.Lines(a)), slices.Collect(strings.Lines(b))
	var out strings.Builder
	only := func(mark string, these, those []string) {
		has := map[string]bool{}
		for _, line := range those {
			has[line] = true
		}
		for _, line := range these {
			if !has[line] {
				out.WriteString(mark + line)
			}
		}
	}
	only("- ", as, bs)
	only("+ ", bs, as)
	return out.String()
}
