package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// stallLimit is how long the tests of a package may be blocked. It is the deadline of every wait
// that has no shorter one.
const stallLimit = 110 * time.Second

// progress is how far a test program has got at some time.
type progress struct {
	at     time.Time
	events int           // that it has reported
	cpu    time.Duration // with that of its descendants
}

// blocked notes a new reading, and reports whether the program has been silent for the limit,
// while using at most 5% of a processor. One that is merely slow on a busy machine gets more.
func (latest *progress) blocked(now progress, limit time.Duration) bool {
	if latest.at.IsZero() || now.events != latest.events || now.cpu-latest.cpu > limit/20 {
		*latest = now
	}
	return now.at.Sub(latest.at) >= limit
}

// watch ends the blocked test programs of a go command, with the stacks of their goroutines.
func (r *results) watch(ctx context.Context, goCommand int) {
	latest := map[int]*progress{}
	top, _ := filepath.EvalSymlinks(r.top)
	for tick := time.Tick(r.stallLimit / 20); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		all := processes()
		for _, pid := range all[goCommand].children {
			program, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
			dir, _ := os.Readlink(fmt.Sprintf("/proc/%d/cwd", pid))
			if !strings.HasSuffix(program, ".test") {
				continue
			}
			pkg, _ := filepath.Rel(top, dir) // a test that has left its directory is judged by its work alone
			latest[pid] = cmp.Or(latest[pid], &progress{})
			r.mu.Lock()
			if latest[pid].blocked(progress{time.Now(), r.events[pkg], all.cpu(pid)}, r.stallLimit) {
				fmt.Fprintf(r.out, "%s has been blocked for %v.\n", filepath.Base(program), r.stallLimit)
				_ = syscall.Kill(pid, syscall.SIGQUIT) // it may just have ended
				delete(latest, pid)
			}
			r.mu.Unlock()
		}
	}
}

// processTable has the processes of this machine by their IDs.
type processTable map[int]struct {
	cpu      time.Duration // with that of the children that have ended
	children []int
}

func processes() processTable {
	all := processTable{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:])) // from the third of proc_pid_stat(5)
		if len(fields) < 15 {
			continue
		}
		own := all[pid]
		for _, field := range fields[11:15] {
			ticks, _ := strconv.Atoi(field)
			own.cpu += time.Duration(ticks) * 10 * time.Millisecond
		}
		all[pid] = own
		ppid, _ := strconv.Atoi(fields[1])
		parent := all[ppid]
		parent.children = append(parent.children, pid)
		all[ppid] = parent
	}
	return all
}

// cpu returns the processor time of a process and its descendants.
func (all processTable) cpu(pid int) time.Duration {
	total := all[pid].cpu
	for _, child := range all[pid].children {
		total += all.cpu(child)
	}
	return total
}
