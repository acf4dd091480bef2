//go:build linux

package main

import (
	"fmt"
	"log"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// overhead compares the engines on the same SSH hosts, in turn. The worker is already running.
func (t *trial) overhead(out *[]table.Row) {
	const goal = 1.3
	log.Printf("%s SSH hosts", table.Grouped(t.ssh))
	var hosts []*sandbox.Host
	for range t.ssh {
		must(t.ctx.Err())
		h, err := sandbox.Start(sandbox.Memory)
		must(err)
		t.Cleanup(func() { _ = h.Close() })
		hosts = append(hosts, h)
	}
	t.write("hosts.ini", sandbox.Inventory(filepath.Join(t.dir, "known_hosts"), hosts...))
	t.worker(temporal, durable.DefaultQueue)
	files := workload.Files{Dir: "/srv/files", Count: 11}
	apply := func(engine string, before workload.State) float64 {
		for _, h := range hosts {
			must(files.Prepare(h.Root(), before))
		}
		syscall.Sync() // or the command would pay for earlier writes
		u := t.start(engine, engine, "apply", "files", "-i", "hosts.ini", "-e", "files.dir="+files.Dir, "-e", fmt.Sprint("files.count=", files.Count)).wait()
		for _, h := range hosts {
			must(files.Verify(h.Root()))
		}
		log.Printf("  %s, %s: %.2f s", engine, before, u.wall)
		return u.wall
	}
	apply(inProcess, workload.InSync) // records the host keys, and warms the hosts' caches
	for _, c := range []struct {
		name   string
		before workload.State
	}{{"changed files", workload.Changed}, {"files in sync", workload.InSync}} {
		var alone, spread, ratios []float64
		for i := range t.rounds {
			alone, spread = append(alone, apply(inProcess, c.before)), append(spread, apply(temporal, c.before))
			ratios = append(ratios, spread[i]/alone[i])
		}
		*out = append(*out, table.Row{
			Name: fmt.Sprintf("Temporal, %s hosts with %d %s", table.Grouped(t.ssh), files.Count, c.name),
			Hrun: seconds(median(spread)), Other: "in one process: " + seconds(median(alone)),
			Ratio: fmt.Sprintf("%.2f times", median(ratios)), Goal: table.Verdict(fmt.Sprintf("at most %g times", goal), median(ratios) <= goal),
		})
	}
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
