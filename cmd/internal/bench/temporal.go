//go:build linux

package main

import (
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

// temporal returns a case of the benchmark in the nested module. It has no time limit.
func temporal(name string) func(*trial) []table.Row {
	return func(t *trial) (rows []table.Row) {
		program := t.path("bench")
		build := exec.CommandContext(t.ctx, "go", "build", "-C", "cmd/hrun-temporal", "-trimpath", "-buildvcs=false", "-o", program, "./internal/bench")
		build.Stderr = os.Stderr
		must(build.Run())
		cmd := exec.CommandContext(t.ctx, program, "-run", name)
		if t.small {
			cmd.Args = append(cmd.Args, "-simulated", "10,100", "-ssh", "2", "-rounds", "1")
		}
		cmd.Dir, cmd.Stderr = "cmd/hrun-temporal", os.Stderr
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
		out, err := cmd.Output()
		must(err)
		for _, line := range strings.Split(strings.TrimSpace(string(out)), "\n")[2:] { // after the header
			cells := strings.Split(strings.Trim(line, "| "), " | ")
			rows = append(rows, table.Row{Name: cells[0], Hrun: cells[1], Other: cells[2], Ratio: cells[3], Goal: cells[4]})
		}
		return rows
	}
}
