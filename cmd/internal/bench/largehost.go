//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
)

// largeHost compares the CPU time of a host that has some of a thing with that of a host that has ten times
// as many, in each shell.
func largeHost(what string, size int, stock func(n int) workload.Stock) func(*trial) []table.Row {
	return func(t *trial) (rows []table.Row) {
		n := t.size(size, 4)
		for _, shell := range []string{"dash", "bash", "busybox"} {
			few, many := t.stocked(shell, n, stock(n)), t.stocked(shell, 10*n, stock(10*n))
			t.race(few, many)
			name := fmt.Sprintf("%s %s, the host's CPU time with %s", many.name, what, shell)
			rows = append(rows, slower(name, many.hostCPU(), few.hostCPU(), 12))
		}
		return rows
	}
}

// stocked starts a host with a shell as its sh, and returns the contender that runs the stock's tasks there.
func (t *trial) stocked(shell string, n int, stock workload.Stock) *contender {
	g := t.group(1, 0)
	root := g.hosts[0].Root()
	must(stock.Write(root))
	sh := filepath.Join(root, "usr/bin/sh")
	must(os.Remove(sh))
	must(os.Symlink(shell, sh))
	play := "- hosts: all\n  become: true\n  gather_facts: false\n  tasks:\n  - " + strings.Join(stock.Tasks, "\n  - ") + "\n"
	return &contender{
		name: table.Grouped(n), hosts: g,
		command: []string{t.hrun, "apply", t.write("*.yml", play), "-i", g.inventory},
		after: func(output string) {
			if !strings.Contains(output, "No changes") {
				must(fmt.Errorf("the host was not in sync:\n%s", output))
			}
		},
	}
}
