package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

// job is a run of "go test".
type job struct {
	what      string   // begins the line that says how long it took
	packages  []string // directories of one module, relative to the top
	tags      string   // only tests with tags may use machines
	race      bool
	run, skip string
	lanes     int           // packages at a time; 0 means one for each processor
	timeout   time.Duration // of each package; 0 means Go's default
	flags     []string      // of the tests
	variables []string      // for the tests, as NAME=VALUE
}

// cheaply halves the time of the second build that the race detector needs.
const cheaply = "-gcflags=all=-l -dwarf=false"

// within returns the directory of the module that has the packages, and their names there.
func within(packages []string) (dir string, names []string) {
	dir = "."
	for _, pkg := range packages {
		if rest, ok := strings.CutPrefix(pkg+"/", nested+"/"); ok {
			dir, pkg = nested, rest
		}
		names = append(names, strings.TrimRight("./"+strings.TrimPrefix(pkg+"/", "./"), "/"))
	}
	return dir, names
}

// buildFlags returns the arguments that a repetition needs, each after a space.
func (j job) buildFlags() (flags string) {
	if j.race {
		flags += " -race"
	}
	if j.tags != "" {
		flags += " -tags " + j.tags
	}
	if j.timeout != 0 {
		flags += " -timeout " + j.timeout.Round(time.Second).String()
	}
	return flags
}

func (j job) arguments() []string {
	dir, names := within(j.packages)
	// Lint vets. To cache a result, Go would check each file that the tests have touched, which takes minutes for runner.
	args := append([]string{"test", "-C", dir, "-json", "-vet=off", "-count=1"}, strings.Fields(j.buildFlags())...)
	if j.race {
		args = append(args, cheaply)
	}
	if j.run != "" {
		args = append(args, "-run", j.run)
	}
	if j.skip != "" {
		args = append(args, "-skip", j.skip)
	}
	if j.lanes != 0 {
		args = append(args, fmt.Sprint("-p=", j.lanes))
	}
	return slices.Concat(args, names, j.flags)
}

// goCommand returns a go command in a session of its own, out of reach of the caller's terminal.
// When ctx ends, the session gets SIGINT, and then time to remove its labs.
func goCommand(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr, cmd.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) }
	cmd.WaitDelay = 2 * time.Minute
	return cmd
}

func (j job) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := goCommand(ctx, args...)
	cmd.Env = append(cmd.Environ(), j.variables...)
	if j.race {
		cmd.Env = append(cmd.Environ(), "CGO_ENABLED=1")
	}
	return cmd
}

// goTest runs a job, and adds what it reports.
func (r *results) goTest(ctx context.Context, j job) error {
	if len(j.packages) == 0 {
		return nil
	}
	cmd := j.command(ctx, j.arguments()...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	began := time.Now()
	if err := cmd.Start(); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	watching, stop := context.WithCancel(ctx)
	defer stop()
	if j.tags == "" { // the work of a lab is not done by its test's processes
		go r.watch(watching, cmd.Process.Pid)
	}
	events := r.readerFor(j)
	reading := events.read(out)
	err = cmd.Wait()
	r.took(j.what, began, cmd.ProcessState)
	if err := cmp.Or(reading, err); err != nil {
		return fmt.Errorf("go test: %w", cmp.Or(context.Cause(ctx), err))
	}
	if len(events.skips) > 0 {
		return fmt.Errorf("skipped, which counts as failed: %s", strings.Join(events.skips, ", "))
	}
	return nil
}

// compile builds what the tests of a job need, at the lowest priority. Go commands that run at
// the same time would each compile what is not yet in the cache.
func (r *results) compile(ctx context.Context, j job) {
	if len(j.packages) == 0 {
		return
	}
	dir, names := within(j.packages)
	args := []string{"list", "-C", dir, "-export", "-deps", "-test", "-tags=" + j.tags}
	if j.race {
		args = append(args, "-race", cheaply)
	}
	cmd := j.command(ctx, append(args, names...)...)
	cmd.Stderr = nil // the job reports errors
	began := time.Now()
	if cmd.Start() != nil {
		return
	}
	// It may have ended, and not all kernels schedule by session.
	_ = syscall.Setpriority(syscall.PRIO_PGRP, cmd.Process.Pid, 19)
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/autogroup", cmd.Process.Pid), []byte("19"), 0)
	if cmd.Wait() == nil {
		r.took(j.what+": compiling", began, cmd.ProcessState)
	}
}

func (r *results) took(what string, began time.Time, state *os.ProcessState) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintf(r.out, "%s took %.0f s, and %.0f s of the processors.\n", what,
		time.Since(began).Seconds(), (state.UserTime() + state.SystemTime()).Seconds())
}
