//go:build linux

// Command bench compares hrun with OpenSSH, rsync and Ansible, and prints the table of
// docs/reference/performance.md, which describes the method. It needs root and an idle machine.
// Mage runs it in the top directory of the module:
//
//	go run ./cmd/internal/bench [-run PATTERN] [-limit 5m] [-small] [-alone] [-wrap COMMAND]
//
// Progress goes to standard error. A missed goal is not an error; a command that fails or
// leaves the wrong result is.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
)

func main() {
	log.SetFlags(0)
	runAsChild()
	var s settings
	pattern := flag.String("run", "", "run only the cases whose names match this regular expression")
	flag.StringVar(&s.hrun, "hrun", "bin/hrun", "the binary to measure")
	flag.DurationVar(&s.limit, "limit", 5*time.Minute, "stop a command after this time")
	flag.BoolVar(&s.small, "small", false, "use tiny sizes and one round, to test the benchmark itself")
	flag.BoolVar(&s.alone, "alone", false, "leave out Ansible, where a case can do without it")
	wrapper := flag.String("wrap", "", "start each measured command with these words, such as those of a profiler")
	flag.Parse()
	s.wrapper = strings.Fields(*wrapper)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *pattern, s); err != nil {
		log.Fatal("Error: ", err)
	}
}

// A benchmark is a case that yields one or more rows.
type benchmark struct {
	name string
	run  func(*trial) []table.Row
}

func benchmarks() []benchmark {
	return []benchmark{
		{"processes", processes},
		{"files/new", newFiles},
		{"files/in-sync", filesInSync},
		{"files/tree", tree},
		{"fleet", fleet},
		{"upload/0ms", upload(0)},
		{"upload/50ms", upload(farAway)},
		{"hapx", hapx},
		{"playbook", playbook},
		{"record", hostRecord},
		{"projects/files", changedFiles},
		{"projects/hardening/0ms", hardening(0)},
		{"projects/hardening/50ms", hardening(farAway)},
		{"projects/deploy", tiers},
		{"ansible-runner/0ms", underRunner(0)},
		{"ansible-runner/50ms", underRunner(farAway)},
		{"bridged/later", bridged},
		{"bridged/first", firstCalls},
		{"delegation", delegation},
		{"growth/local-copy", tenfold("local hosts with a `copy`", 50, 12, localCopies)},
		{"growth/local-fact", tenfold("local hosts with a `set_fact`", 100, 12, localFacts)},
		{"growth/vault", tenfold("vault values through `b64encode`", 200, 12, vaultValues)},
		{"growth/combine", tenfold("items added with `combine`", 300, 20, accumulate("all | default({}) | combine({item: 1})"))},
		{"growth/append", tenfold("items appended to a list", 500, 20, accumulate("all | default([]) + [item]"))},
		{"growth/edits", tenfold("checked edits of one file", 100, 12, checkedEdits)},
		{"growth/inventory/ini", tenfold("hosts in an INI inventory", 10_000, 12, largeInventory(".ini", workload.INIInventory))},
		{"growth/inventory/yaml", tenfold("hosts in a YAML inventory", 10_000, 12, largeInventory(".yml", workload.YAMLInventory))},
		{"growth/explain/set", tenfold("`set_fact` tasks in `explain`", 100, 12, explained("set_fact: {x: %d}"))},
		{"growth/explain/when", tenfold("conditional `set_fact` tasks in `explain`", 100, 12, explained("{set_fact: {x: %d}, when: id.rc == %[1]d}"))},
		{"growth/explain/append", tenfold("tasks that extend a list in `explain`", 30, 12, explained("set_fact: {x: '{{ x + [%d] }}'}"))},
		{"large-host/users", largeHost("users", 100, workload.Users)},
		{"large-host/packages", largeHost("packages", 100, workload.Packages)},
		{"large-host/units", largeHost("units", 25, workload.Units)},
		{"large-host/login-files", largeHost("files in `/etc/profile.d`", 100, workload.LoginFiles)},
		{"simulated", simulated},
		{"temporal/simulated", temporal("simulated")},
		{"temporal/ssh", temporal("ssh")},
	}
}

func run(ctx context.Context, pattern string, s settings) error {
	selected, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}
	if os.Geteuid() != 0 {
		return errors.New("the benchmark needs root, to create its hosts")
	}
	s.hrun, err = filepath.Abs(s.hrun)
	if err != nil {
		return err
	}
	var names []string
	var rows []table.Row
	var errs []error
	for _, b := range benchmarks() {
		names = append(names, b.name)
		if !selected.MatchString(b.name) || ctx.Err() != nil {
			continue
		}
		log.Print(b.name)
		got, err := try(ctx, s, b.run)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", b.name, err))
			got = append(got, table.Row{Name: b.name, Hrun: "failed"})
		}
		rows = append(rows, got...)
	}
	if rows == nil {
		return fmt.Errorf("%q matches none of the cases %v", pattern, names)
	}
	fmt.Print(table.Markdown(rows))
	return errors.Join(errs...)
}
