//go:build linux

package main

import (
	"cmp"
	"fmt"
	"strings"
)

// table has the columns of the main benchmark's, which includes its rows.
type table []row

type row struct{ name, hrun, other, ratio, goal string }

func (t table) String() string {
	if t == nil {
		return ""
	}
	var b strings.Builder
	b.WriteString("| case | hrun | compared with | ratio | goal |\n|---|---|---|---|---|\n")
	for _, r := range t {
		for _, cell := range []string{r.name, r.hrun, r.other, r.ratio, r.goal} {
			b.WriteString("| " + cmp.Or(cell, "–") + " ")
		}
		b.WriteString("|\n")
	}
	return b.String()
}

func verdict(goal string, met bool) string {
	if met {
		return goal
	}
	return goal + ": **not met**"
}

// grouped formats a number with thousands separators.
func grouped(n int) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", grouped(n/1000), n%1000)
}

// unit formats a measurement.
type unit func(float64) string

func seconds(s float64) string   { return fmt.Sprintf("%.1f s", s) }
func megabytes(b float64) string { return grouped(int(b/1e6+0.5)) + " MB" }
func kilobytes(b float64) string { return grouped(int(b/1e3+0.5)) + " kB" }
func count(n float64) string     { return grouped(int(n)) }
