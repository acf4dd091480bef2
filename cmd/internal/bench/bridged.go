//go:build linux

package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
)

// bridged compares what each further call of a trivial Python module takes. The first calls
// include the start of the tool and its login, so their time is subtracted.
func bridged(t *trial) (rows []table.Row) {
	const first = 3
	further, g := t.size(50, 10), t.group(1, 0)
	tools := append([]tool{{name: "hrun", command: []string{t.hrun, "apply"}}}, t.ansibles()...)
	var all []*contender
	for _, calls := range []int{first, first + further} {
		project := workload.Bridged{Calls: calls}
		file, err := project.Write(t.dir)
		must(err)
		for _, tool := range tools {
			all = append(all, &contender{
				name: tool.name, command: slices.Concat(tool.command, []string{file, "-i", g.inventory}),
				after: func(string) { g.each(project.Verify) },
			})
		}
	}
	t.race(all...)
	each := func(i int) figure { return perCall(all[i].wall(), all[len(tools)+i].wall(), further) }
	for i, goal := 1, 0.2; i < len(tools); i, goal = i+1, 0 {
		rows = append(rows, slower(fmt.Sprintf("each of %d further calls of a bridged module", further), each(0), each(i), goal))
	}
	return rows
}

// firstCalls compares the first call of a trivial Python module with a later one. The run's very first
// calls also start Python on both sides, so their time is subtracted.
func firstCalls(t *trial) []table.Row {
	const first = 3
	further, g := t.size(40, 10), t.group(1, 0)
	run := func(name string, project workload.Bridged) *contender {
		file, err := project.Write(t.dir)
		must(err)
		return &contender{name: name, command: []string{t.hrun, "apply", file, "-i", g.inventory}, after: func(string) { g.each(project.Verify) }}
	}
	start := run("the start", workload.Bridged{Calls: first})
	distinct := run("first calls", workload.Bridged{Calls: first + further, Distinct: further})
	repeated := run("a later call", workload.Bridged{Calls: first + further})
	t.race(start, distinct, repeated)
	row := func(name string, of func(usage) float64) table.Row {
		return slower(name, perCall(start.time(of), distinct.time(of), further), perCall(start.time(of), repeated.time(of), further), 2)
	}
	const name = "the first call of a further bridged module"
	return []table.Row{
		row(name, func(u usage) float64 { return float64(u.wall) }),
		row(name+", CPU time of both sides", func(u usage) float64 { return float64(u.cpu + u.hostCPU) }),
	}
}

// perCall divides the difference of two runs by the further calls of the second.
func perCall(few, many figure, further int) figure {
	if few.value == 0 || many.value == 0 {
		return figure{label: many.label, text: "stopped"}
	}
	each := (many.value - few.value) / float64(further)
	return figure{many.label, rounded(each/float64(time.Millisecond)) + " ms", each}
}
