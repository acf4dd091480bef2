//go:build linux

package main

import (
	"log"
	"os"
	"strconv"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
)

// runAsChild runs and exits if this process is one of the commands that are measured:
//
//	bench apply ...       hrun, with the recipes of package workload compiled in
//	bench simulate HOSTS  a simulated fleet
//	bench deploy ...      see [plainDeploy]
func runAsChild() {
	if len(os.Args) < 3 {
		return
	}
	switch os.Args[1] {
	case "apply":
		os.Exit(cli.Main(append(builtin.Recipes(),
			cli.Of("files", "write small files", workload.Files{}),
			cli.Of("upload", "upload a file", workload.Upload{}))...))
	case "deploy":
		if err := plainDeploy(os.Args[2], os.Args[3], os.Args[4:]); err != nil {
			log.Fatal(err)
		}
		os.Exit(0)
	case "simulate":
		hosts, err := strconv.Atoi(os.Args[2])
		if err != nil {
			log.Fatal(err)
		}
		testing.Init()
		testing.Benchmark(func(b *testing.B) { // only for its testing.TB
			workload.Simulate(b, hosts)
			os.Exit(0)
		})
		log.Fatal("the simulation has failed; the test in cmd/internal/bench/budget shows why")
	}
}
