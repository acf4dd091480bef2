//go:build linux

package main

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

const queues = 4

// slack is how much faster than the number of hosts a figure may grow, and still count as linear.
const slack = 1.2

// figure is a measurement of a run on simulated hosts.
type figure struct {
	name   string
	unit   unit
	value  float64
	linear bool    // is its goal
	limit  float64 // Temporal's, or 0
}

func simulated(ctx context.Context, s settings, rows *[]table.Row) error {
	var before []figure
	for i, hosts := range s.simulated {
		log.Printf("%s simulated hosts", table.Grouped(hosts))
		var figures []figure
		if err := try(ctx, s, func(t *trial) { figures = t.simulate(hosts) }); err != nil {
			return err
		}
		for j, f := range figures {
			r := table.Row{Name: fmt.Sprintf("Temporal, %s simulated hosts, %s", table.Grouped(hosts), f.name), Hrun: f.unit(f.value)}
			log.Printf("  %s: %s", f.name, r.Hrun)
			if i > 0 {
				ratio, goal := f.value/before[j].value, slack*float64(hosts)/float64(s.simulated[i-1])
				r.Other, r.Ratio = table.Grouped(s.simulated[i-1])+" hosts: "+f.unit(before[j].value), fmt.Sprintf("%.1f times", ratio)
				if f.linear {
					r.Goal = table.Verdict(fmt.Sprintf("at most %.3g times", goal), ratio <= goal)
				}
			}
			if f.limit > 0 {
				r.Goal = table.Verdict("at most "+f.unit(f.limit), f.value <= f.limit)
			}
			if i > 0 || len(s.simulated) == 1 {
				*rows = append(*rows, r)
			}
		}
		before = figures
	}
	return nil
}

// simulate applies [configure], with one worker for each queue and the usual output.
func (t *trial) simulate(hosts int) []figure {
	share := func(queue int) int { return (hosts + queue) / queues }
	var inventory strings.Builder
	var workers []*process
	for q := range queues {
		fmt.Fprintf(&inventory, "[site%d]\n", q)
		for i := range share(q) {
			fmt.Fprintf(&inventory, "web%d.site%d.invalid\n", i, q)
		}
		fmt.Fprintf(&inventory, "[site%d:vars]\nhrun_queue=site%[1]d\n", q)
		workers = append(workers, t.worker(simulating, fmt.Sprint("site", q)))
	}
	t.write("hosts.ini", inventory.String())
	idle := t.serverUsage()
	// All processes compete for the same processors, so a worker may be silent for long.
	client := t.start("client", simulating, "apply", "settings", "-i", "hosts.ini", "--id", "bench", "--failover", "5m").wait()
	server := t.serverUsage()
	var all usage
	for q, p := range workers {
		u := p.stop()
		all.cpu, all.peak = all.cpu+u.cpu, max(all.peak, u.peak)
		if !strings.Contains(p.printed(), changesLine(share(q))) {
			t.Fatalf("a worker has not changed each of its %d hosts once:\n%s", share(q), p.printed())
		}
	}
	h := t.histories("bench")
	return []figure{
		{name: "time", unit: seconds, value: client.wall, linear: true},
		{name: "CPU time of all processes", unit: seconds, value: all.cpu + client.cpu + server.cpu - idle.cpu, linear: true},
		{name: "CPU time of the server", unit: seconds, value: server.cpu - idle.cpu},
		{name: "peak memory of a worker", unit: megabytes, value: all.peak, linear: true},
		{name: "peak memory of the client", unit: megabytes, value: client.peak, linear: true},
		{name: "peak memory of the server", unit: megabytes, value: server.peak, linear: true},
		{name: "largest event, with its payloads", unit: kilobytes, value: h.event, limit: 2e6},
		{name: "events in the longest history", unit: count, value: h.events, limit: 51_200},
		{name: "size of the largest history", unit: kilobytes, value: h.bytes, limit: 50e6},
		{name: "histories", unit: count, value: h.count},
	}
}

// unit formats a measurement.
type unit func(float64) string

func seconds(s float64) string   { return fmt.Sprintf("%.1f s", s) }
func megabytes(b float64) string { return table.Grouped(int(b/1e6+0.5)) + " MB" }
func kilobytes(b float64) string { return table.Grouped(int(b/1e3+0.5)) + " kB" }
func count(n float64) string     { return table.Grouped(int(n)) }
