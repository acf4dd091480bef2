//go:build linux

// Command bench measures runs on a real Temporal server, and prints a Markdown table. It needs
// an idle machine, and root for the case "ssh". Run it in the directory of its module:
//
//	go run ./internal/bench [-run PATTERN] [-simulated 10000,100000] [-ssh 500] [-rounds 3]
//
// Each simulated host has five tasks, of which one changes, and GOGC is 25 unless it is set.
// Progress goes to standard error. A missed goal is not an error; a run that fails or leaves
// the wrong result is.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"regexp"
	"strconv"
	"strings"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

// settings are the flags.
type settings struct {
	simulated   []int
	ssh, rounds int
	profiles    string
}

func main() {
	log.SetFlags(0)
	runAsChild()
	var s settings
	pattern := flag.String("run", "", `run only the cases, "simulated" and "ssh", that match this regular expression`)
	sizes := flag.String("simulated", "10000,100000", "numbers of simulated hosts; each is compared with the one before")
	flag.IntVar(&s.ssh, "ssh", 500, "number of SSH hosts")
	flag.IntVar(&s.rounds, "rounds", 3, "runs of each engine on the SSH hosts")
	flag.StringVar(&s.profiles, "profiles", "", "write CPU and heap profiles of each process to this directory, an absolute path")
	flag.Parse()
	for size := range strings.SplitSeq(*sizes, ",") {
		n, err := strconv.Atoi(size)
		if err != nil || n < queues {
			log.Fatalf("Error: -simulated takes numbers from %d, not %q", queues, size)
		}
		s.simulated = append(s.simulated, n)
	}
	if s.ssh < 1 || s.rounds < 1 {
		log.Fatal("Error: -ssh and -rounds must be at least 1")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *pattern, s); err != nil {
		log.Fatal("Error: ", err)
	}
}

func run(ctx context.Context, pattern string, s settings) error {
	selected, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}
	var rows []table.Row
	defer func() { // also the rows before a failure
		if rows != nil {
			fmt.Print(table.Markdown(rows))
		}
	}()
	if selected.MatchString("simulated") {
		if err := simulated(ctx, s, &rows); err != nil {
			return err
		}
	}
	if selected.MatchString("ssh") {
		return try(ctx, s, func(r *trial) { r.overhead(&rows) })
	}
	if rows == nil {
		return fmt.Errorf(`%q matches neither "simulated" nor "ssh"`, pattern)
	}
	return nil
}
