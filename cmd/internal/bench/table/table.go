// Package table prints the results of the benchmarks in Markdown.
package table

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// Row is one case. An empty cell is shown as a dash.
type Row struct{ Name, Hrun, Other, Ratio, Goal string }

// Markdown returns the rows below a header.
func Markdown(rows []Row) string {
	var b strings.Builder
	b.WriteString("| case | hrun | compared with | ratio | goal |\n|---|---|---|---|---|\n")
	for _, r := range rows {
		for _, cell := range []string{r.Name, r.Hrun, r.Other, r.Ratio, r.Goal} {
			b.WriteString("| " + cmp.Or(cell, "–") + " ")
		}
		b.WriteString("|\n")
	}
	return b.String()
}

// Verdict returns the goal, and says so if it was not met.
func Verdict(goal string, met bool) string {
	if met {
		return goal
	}
	return goal + ": **not met**"
}

// Grouped formats a number with thousands separators.
func Grouped(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", Grouped(n/1000), n%1000)
}
