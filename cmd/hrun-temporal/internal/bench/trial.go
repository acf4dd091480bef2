//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
)

// A trial has its own server and directory. As in a test, an error ends it and runs its cleanups.
type trial struct {
	testing.TB // nil; the methods that package servertest calls are below
	settings
	ctx      context.Context
	dir      string
	server   *servertest.Server
	cleanups []func()
}

type failure struct{ error }

// must ends the trial if err is not nil.
func must(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func (*trial) Helper()                           {}
func (*trial) Fatal(args ...any)                 { must(errors.New(fmt.Sprint(args...))) }
func (*trial) Fatalf(format string, args ...any) { must(fmt.Errorf(format, args...)) }
func (t *trial) Cleanup(f func())                { t.cleanups = append(t.cleanups, f) }

func (t *trial) TempDir() string {
	dir, err := os.MkdirTemp("", "hrun-bench-")
	must(err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func try(ctx context.Context, s settings, run func(*trial)) (err error) {
	t := &trial{settings: s, ctx: ctx}
	defer func() {
		for _, cleanup := range slices.Backward(t.cleanups) {
			cleanup()
		}
		switch p := recover().(type) {
		case nil:
		case failure:
			err = p.error
		default:
			panic(p)
		}
	}()
	t.dir, t.server = t.TempDir(), servertest.Start(t, servertest.Options{})
	t.start("keygen", temporal, "keygen", "key").wait()
	run(t)
	return nil
}

func (t *trial) write(name, text string) {
	must(os.WriteFile(filepath.Join(t.dir, name), []byte(text), 0o644))
}

// process is a child whose output goes to a file.
type process struct {
	cmd    *exec.Cmd
	output string
	began  time.Time
}

// usage is what a process has taken, in seconds and in resident bytes.
type usage struct{ wall, cpu, peak float64 }

// start runs this program under one of the names of [runAsChild]. The label names its files.
func (t *trial) start(label, name string, args ...string) *process {
	self, err := os.Executable()
	must(err)
	out, err := os.Create(filepath.Join(t.dir, label+".log"))
	must(err)
	defer out.Close()
	cmd := exec.CommandContext(t.ctx, self, args...)
	cmd.Args[0], cmd.Dir, cmd.Stdout, cmd.Stderr = name, t.dir, out, out
	cmd.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { // not the user's agent, server or settings
		return !strings.HasPrefix(v, "PATH=") && !strings.HasPrefix(v, "GO")
	}), "HOME="+t.dir, "TEMPORAL_ADDRESS="+t.server.Address, "HRUN_TEMPORAL_KEY_FILE=key")
	if name == simulating && os.Getenv("GOGC") == "" {
		cmd.Env = append(cmd.Env, "GOGC=25") // five processes with the whole play share one machine's memory
	}
	if t.profiles != "" {
		cmd.Env = append(cmd.Env, profileVariable+"="+filepath.Join(t.profiles, label))
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	p := &process{cmd, out.Name(), time.Now()}
	must(cmd.Start())
	t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() }) // it may have exited
	return p
}

// worker returns a worker that is ready.
func (t *trial) worker(name, queue string) *process {
	p := t.start("worker-"+queue, name, "worker", "--queue", queue)
	for !strings.Contains(p.printed(), "serves queue") {
		must(t.ctx.Err())
		if time.Since(p.began) > time.Minute {
			t.Fatalf("the worker has not started: %s", p.printed())
		}
		time.Sleep(20 * time.Millisecond)
	}
	return p
}

// printed returns the end of the output.
func (p *process) printed() string {
	text, err := os.ReadFile(p.output)
	must(err)
	return string(text[max(0, len(text)-4000):])
}

func (p *process) wait() usage {
	if err := p.cmd.Wait(); err != nil {
		must(fmt.Errorf("%s: %w\n%s", strings.Join(p.cmd.Args, " "), err, p.printed()))
	}
	state := p.cmd.ProcessState
	return usage{time.Since(p.began).Seconds(), (state.UserTime() + state.SystemTime()).Seconds(), float64(state.SysUsage().(*syscall.Rusage).Maxrss) * 1024}
}

func (p *process) stop() usage {
	must(p.cmd.Process.Signal(syscall.SIGTERM))
	return p.wait()
}
