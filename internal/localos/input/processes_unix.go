//go:build unix

package input

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// processes is a running program and its descendants.
type processes struct {
	leader  *os.Process
	group   bool  // they are the leader's process group
	started []int // descendants, if there is no process group
}

// start starts a program in a new process group. On a terminal it keeps hrun's group,
// because a background group cannot prompt for a passphrase.
func start(cmd *exec.Cmd) (*processes, error) {
	terminal, err := os.Open("/dev/tty")
	if err == nil {
		_ = terminal.Close()
	} else {
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	}
	p := &processes{group: err != nil}
	err = cmd.Start()
	p.leader = cmd.Process
	return p, err
}

// terminate sends SIGTERM.
func (p *processes) terminate() {
	if !p.group {
		p.started = descendants(p.leader.Pid) // before they are reparented
	}
	p.signal(syscall.SIGTERM)
}

// kill sends SIGKILL.
func (p *processes) kill() { p.signal(syscall.SIGKILL) }

func (p *processes) signal(s syscall.Signal) { // processes may have exited already
	if p.group {
		_ = syscall.Kill(-p.leader.Pid, s)
		return
	}
	_ = p.leader.Signal(s)
	for _, id := range p.started {
		_ = syscall.Kill(id, s)
	}
}

// descendants returns the PIDs of all descendants.
func descendants(of int) []int {
	started := childrenInProc()
	if len(started) == 0 {
		started = childrenInPS()
	}
	all := started[of]
	for i := 0; i < len(all); i++ {
		all = append(all, started[all[i]]...)
	}
	return all
}

// childrenInPS is [childrenInProc] for systems without /proc, such as macOS.
func childrenInPS() map[int][]int {
	started := map[int][]int{}
	out, _ := exec.Command("ps", "-A", "-o", "pid=", "-o", "ppid=").Output()
	for line := range strings.Lines(string(out)) {
		var id, parent int
		if _, err := fmt.Sscan(line, &id, &parent); err == nil {
			started[parent] = append(started[parent], id)
		}
	}
	return started
}

// childrenInProc returns the PIDs of all processes, by their parents.
func childrenInProc() map[int][]int {
	started := map[int][]int{}
	stats, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range stats {
		text, err := os.ReadFile(file)
		if err != nil {
			continue // it has ended
		}
		stat := string(text) // proc(5): 12 (name) S 1 ...
		fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
		id, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		if parent, err := strconv.Atoi(fields[1]); err == nil {
			started[parent] = append(started[parent], id)
		}
	}
	return started
}

// interrupted reports whether SIGINT killed the program.
func interrupted(cmd *exec.Cmd) bool {
	status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus)
	return ok && status.Signaled() && status.Signal() == syscall.SIGINT
}
