//go:build linux

package main

import (
	"bytes"
	"fmt"
	"log"
	"os"
	"runtime/metrics"
	"runtime/pprof"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/temporalcli"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
)

// The names under which this program is one of the commands that are measured.
const (
	inProcess  = "hrun"
	temporal   = "hrun-temporal"
	simulating = "hrun-temporal-simulating" // its SSH hosts are in memory
)

const profileVariable = "HRUN_BENCH_PROFILE"

// runAsChild runs and exits if the process has one of those names.
func runAsChild() {
	p := &cli.Program{Recipes: []cli.Recipe{
		cli.Of("files", "write small files", workload.Files{}),
		cli.Of("settings", "converge simulated hosts", configure{}),
	}}
	switch os.Args[0] {
	case inProcess:
		os.Exit(profiled(p.Main))
	case temporal:
		os.Exit(profiled(func() int { return temporalcli.MainOf(p) }))
	case simulating:
		hosts := &fleet{}
		p.Configure = func(o *runner.Options) { o.Dialers = transport.ByKind{inventory.SSH: hosts} }
		status := profiled(func() int { return temporalcli.MainOf(p) })
		fmt.Println(changesLine(int(hosts.changes.Load())))
		os.Exit(status)
	}
}

func changesLine(n int) string { return fmt.Sprintf("simulated changes: %d.", n) }

func profiled(run func() int) int {
	if path := os.Getenv(profileVariable); path != "" {
		f, err := os.Create(path + ".cpu")
		if err == nil {
			err = pprof.StartCPUProfile(f)
		}
		if err != nil {
			log.Fatal(err)
		}
		defer pprof.StopCPUProfile()
		go profilePeak(path + ".heap")
	}
	return run()
}

// profilePeak writes a heap profile whenever the live heap has grown.
func profilePeak(path string) {
	live, peak := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, uint64(0)
	for range time.Tick(time.Second) {
		metrics.Read(live)
		if live[0].Value.Uint64() > peak {
			peak = live[0].Value.Uint64()
			var profile bytes.Buffer
			_ = pprof.WriteHeapProfile(&profile) // a buffer does not fail
			if err := os.WriteFile(path, profile.Bytes(), 0o644); err != nil {
				log.Fatal(err)
			}
		}
	}
}
