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
	perCall := func(i int) figure {
		few, many := all[i].wall(), all[len(tools)+i].wall()
		if few.value == 0 || many.value == 0 {
			return figure{label: tools[i].name, text: "stopped"}
		}
		each := (many.value - few.value) / float64(further)
		return figure{tools[i].name, rounded(each/float64(time.Millisecond)) + " ms", each}
	}
	for i, goal := 1, 0.2; i < len(tools); i, goal = i+1, 0 {
		rows = append(rows, slower(fmt.Sprintf("each of %d further calls of a bridged module", further), perCall(0), perCall(i), goal))
	}
	return rows
}
