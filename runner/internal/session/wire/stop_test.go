package wire_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// workload is a session whose scripts start processes, which write their IDs to files in its directory.
type workload struct {
	*testing.T
	*wire.Session
	dir string
}

func newWorkload(t *testing.T) workload {
	dir := t.TempDir()
	return workload{t, open(t, wire.Options{State: dir, Owner: "the owner"}), dir}
}

// sleeper is a command that records its ID, and then stays.
func sleeper(name string) sh.Script {
	return sh.Script(`sh -c 'echo $$ >"$0.new" && mv "$0.new" "$0" && exec sleep 600' "$hrun_state/` + name + `" >/dev/null 2>&1`)
}

const awaitGo = `until [ -e "$hrun_state/go" ]; do sleep 0.05; done; `

func (p workload) finish(script sh.Script) {
	p.Helper()
	r, err := run(p.Session, script)
	if err != nil || r.Status != 0 {
		p.Fatalf("%v: %+v", err, r)
	}
}

// start returns a channel that is closed when the batch is over.
func (p workload) start(scripts ...sh.Script) <-chan struct{} {
	var b wire.Batch
	for i, script := range scripts {
		b.Run(i, script)
	}
	over := make(chan struct{})
	go func() {
		defer close(over)
		_ = p.Do(&b, func(wire.Result) {}) // the shell is killed
	}()
	return over
}

// await returns the ID of a sleeper once it has started.
func (p workload) await(name string) int {
	p.Helper()
	for range 6000 {
		text, _ := os.ReadFile(filepath.Join(p.dir, name))
		if pid, err := strconv.Atoi(strings.TrimSpace(string(text))); err == nil {
			p.Cleanup(func() {
				if alive(pid) {
					_ = syscall.Kill(pid, syscall.SIGKILL)
				}
			})
			return pid
		}
		time.Sleep(20 * time.Millisecond)
	}
	p.Fatalf("%s has not started", name)
	return 0
}

func alive(pid int) bool {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return len(stat) > 0 && !strings.Contains(string(stat), ") Z ")
}

// takeBack takes the lock back from the session.
func (p workload) takeBack() {
	p.Helper()
	must(p.T, take(open(p.T, wire.Options{State: p.dir, Owner: "the owner", LockWait: time.Minute, Ends: wire.Shells{Run: "the owner", Group: p.Group()}})))
}

func TestOnlyTheRunningScriptIsStopped(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		p := newWorkload(t)
		p.finish("nohup " + sleeper("daemon") + " &")
		p.finish("(" + awaitGo + sleeper("late") + " &) >/dev/null 2>&1 &")
		p.finish("(" + awaitGo + sleeper("worker") + "; true) >/dev/null 2>&1 &")
		over := p.start(`: >"$hrun_state/go"
(` + sleeper("orphan") + ` &)
timeout 600 ` + sleeper("regrouped") + ` &
setsid ` + sleeper("detached") + ` &
` + sleeper("child"))
		survives := map[string]bool{"daemon": true, "late": true, "worker": true, "detached": true, "orphan": false, "regrouped": false, "child": false}
		pids := map[string]int{}
		for name := range survives {
			pids[name] = p.await(name)
		}
		p.takeBack()
		<-over
		for name, want := range survives {
			if got := alive(pids[name]); got != want {
				t.Errorf("%s is alive: %t", name, got)
			}
		}
	})
}

func TestEndOfAnIdleShellSparesDaemons(t *testing.T) {
	for name, end := range map[string]func(workload){"lock": workload.takeBack, "close": func(p workload) { _ = p.Close() }} {
		t.Run(name, func(t *testing.T) {
			p := newWorkload(t)
			p.finish(sleeper("daemon") + " &")
			daemon := p.await("daemon")
			end(p)
			for !p.Exited() {
				time.Sleep(10 * time.Millisecond)
			}
			if !alive(daemon) {
				t.Error("the daemon has ended")
			}
		})
	}
}

func TestPackageManagerFinishesAndNothingFollows(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		p := newWorkload(t)
		dpkg := filepath.Join(p.dir, "dpkg")
		must(t, os.WriteFile(dpkg, []byte("#!/bin/sh\nhrun_state=$1; echo $$ >$1/installer; "+awaitGo+": >$1/installed\n"), 0o755))
		over := p.start(sh.Cmd(dpkg, p.dir), `: >"$hrun_state/next"`)
		p.await("installer")
		for p.Group() == 0 {
			time.Sleep(10 * time.Millisecond)
		}
		stop := fmt.Sprintf("%sstop_script %d %d patiently | { read -r first; echo $first; : >%s/go; cat; }", procgroup.Stop, p.Process(), p.Group(), p.dir)
		said, err := exec.Command("sh", "-c", stop).CombinedOutput()
		if err != nil || string(said) != procgroup.Installing+"\n"+procgroup.Installed+"\n" {
			t.Errorf("%v: %s", err, said)
		}
		<-over
		for file, want := range map[string]bool{"installed": true, "next": false} {
			if _, err := os.Stat(filepath.Join(p.dir, file)); (err == nil) != want {
				t.Errorf("%s: %v", file, err)
			}
		}
	})
}
