//go:build soak

package faults_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// result is what happened in a round.
type result struct {
	killedAt        string // the last change; empty if the run ended first
	healed          string // how the service returned while the fault was in place
	followed        []string
	verdicts        []string // of verify, each with what the observer saw
	outage, doubled spells
	stuck           bool // a VIP stayed on a dead link
	harmed          bool // following a hint ended the service
	failures        []string
}

// tally counts results by layout.
type tally struct {
	counts map[string]map[string]int // by row and layout

	doubled map[string]time.Duration // the longest time with two holders, by fault
	worst   string                   // the round with the longest of all
	longest time.Duration
}

// add counts a round, and returns its line for the log.
func (y *tally) add(layout string, r round, got result, failed bool) string {
	count := func(row string, n int) {
		if y.counts == nil {
			y.counts = map[string]map[string]int{}
		}
		if y.counts[row] == nil {
			y.counts[row] = map[string]int{}
		}
		y.counts[row][layout] += n
	}
	seconds := func(d time.Duration) int { return int((d + time.Second - 1) / time.Second) }
	rows := []string{"rounds", "change: " + r.change, "fault: " + r.fault.name, "fault on the node: " + strings.TrimSuffix(r.victim, "2")}
	for row, is := range map[string]bool{
		"rounds that failed": failed, "rounds that killed hrun": got.killedAt != "", "rounds with an outage": got.outage.total > 0,
		"rounds with two holders": got.doubled.total > 0, "rounds with a VIP on a dead link": got.stuck,
		"rounds in which a hint caused an outage": got.harmed,
		"served or healed " + got.healed:          got.healed != "",
	} {
		if is {
			rows = append(rows, row)
		}
	}
	for _, v := range got.verdicts {
		rows = append(rows, "verify "+v)
	}
	for _, f := range got.failures {
		rows = append(rows, "wrong: "+f)
	}
	for _, row := range rows {
		count(row, 1)
	}
	count("seconds of outage", seconds(got.outage.total))
	count("seconds with two holders", seconds(got.doubled.total))
	if y.doubled == nil {
		y.doubled = map[string]time.Duration{}
	}
	y.doubled[r.fault.name] = max(y.doubled[r.fault.name], got.doubled.longest)
	if got.doubled.longest > y.longest {
		y.longest, y.worst = got.doubled.longest, fmt.Sprintf(", in round %s/%s", layout, r)
	}
	return fmt.Sprintf("round %s/%s %s: killed after %q; healed %s; followed %q; outage %d s; two holders %d s; verify %q; wrong %q",
		layout, r, map[bool]string{false: "passed", true: "FAILED"}[failed], got.killedAt, cmp.Or(got.healed, "?"), got.followed, seconds(got.outage.total), seconds(got.doubled.total), got.verdicts, got.failures)
}

// String returns the table of counts, and the longest time with two holders.
func (y *tally) String() string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, l := range layouts() {
		fmt.Fprint(table, "\t", l.name)
	}
	fmt.Fprintln(table, "\tall\tlongest with two holders")
	for _, row := range slices.Sorted(maps.Keys(y.counts)) {
		fmt.Fprint(table, row)
		all := 0
		for _, l := range layouts() {
			all += y.counts[row][l.name]
			fmt.Fprint(table, "\t", y.counts[row][l.name])
		}
		fmt.Fprint(table, "\t", all, "\t")
		if fault, is := strings.CutPrefix(row, "fault: "); is {
			fmt.Fprintf(table, "%.1f s", y.doubled[fault].Seconds())
		}
		fmt.Fprintln(table)
	}
	_ = table.Flush() // a strings.Builder does not fail
	fmt.Fprintf(&text, "longest time with two holders: %.1f s%s\n", y.longest.Seconds(), y.worst)
	return text.String()
}
