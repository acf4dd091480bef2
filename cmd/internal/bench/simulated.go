//go:build linux

package main

import (
	"fmt"
	"strconv"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

func simulated(t *trial) []table.Row {
	const goal = 100 // KiB per host
	simulate := func(hosts int) *contender {
		return &contender{name: table.Grouped(hosts) + " hosts", command: []string{t.self, "simulate", strconv.Itoa(hosts)}}
	}
	n := t.size(10_000, 100)
	few, many := simulate(n/10), simulate(n)
	t.race(few, many)
	name := table.Grouped(n) + " simulated hosts with 20 tasks"
	memory, met := table.Row{Name: name + ", peak memory", Hrun: "stopped"}, false
	if many.stopped == 0 {
		each := many.median(func(u usage) float64 { return float64(u.peak) }) / 1024 / float64(n)
		memory.Hrun, met = rounded(each)+" KiB per host", each <= goal
	}
	memory.Goal = table.Verdict(fmt.Sprintf("at most %d KiB", goal), met)
	return []table.Row{slower(name+", CPU time", many.cpu(), few.cpu(), 12), memory}
}
