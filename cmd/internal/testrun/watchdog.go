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

// stallLimit is how long the tests of a package may be blocked, such as on a channel or
// a pipe. Polling and the labs need deadlines of their own.
const stallLimit = 110 * time.Second

// progress is how far a test program has got at some time.
type progress struct {
	at     time.Time
	events int // that it has reported
	work
}

// work is what a process and its descendants have done.
type work struct {
	cpu     time.Duration
	written int // bytes of files, as in a download
}

// blocked notes a new reading, and reports whether the program has been silent for the limit,
// while using at most 5% of a processor and writing at most 1 MB. One that is merely slow, on a
// busy machine or a slow network, does more.
func (latest *progress) blocked(now progress, limit time.Duration) bool {
	if latest.at.IsZero() || now.events != latest.events || now.cpu-latest.cpu > limit/20 || now.written-latest.written > 1e6 {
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
			if latest[pid].blocked(progress{time.Now(), r.events[pkg], all.work(pid)}, r.stallLimit) {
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

func (all processTable) work(pid int) work {
	total := work{cpu: all[pid].cpu}
	counters, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	_, written, _ := strings.Cut(string(counters), "\nwrite_bytes:")
	_, _ = fmt.Sscan(written, &total.written) // not all kernels count them
	for _, child := range all[pid].children {
		more := all.work(child)
		total.cpu, total.written = total.cpu+more.cpu, total.written+more.written
	}
	return total
}
