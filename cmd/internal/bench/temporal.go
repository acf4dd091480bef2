//go:build linux

package main

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
)

// temporal returns a case of the benchmark in the nested module. It has no time limit.
func temporal(name string) func(*trial) []row {
	return func(t *trial) (rows []row) {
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
			rows = append(rows, row{cells[0], cells[1], cells[2], cells[3], cells[4]})
		}
		return rows
	}
}
