//go:build linux

// Package cputime measures the CPU time of commands with a control group. Unlike the usage that wait(2)
// returns, that includes the processes that outlive a command, such as ssh's master connections.
package cputime

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// Meter adds up the CPU time of some commands and of all that they start.
type Meter struct{ group *os.File }

// New returns a meter, which the caller must close. It requires root, and cgroup v2 of Linux 5.14 or later.
func New() (*Meter, error) {
	parent, err := ownGroup()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(parent, "hrun-bench-")
	if err != nil {
		return nil, fmt.Errorf("create a control group: %w", err)
	}
	group, err := os.Open(dir)
	if err != nil {
		return nil, errors.Join(err, os.Remove(dir))
	}
	return &Meter{group}, nil
}

// ownGroup returns the directory of this process's control group.
func ownGroup() (string, error) {
	groups, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return "", err
	}
	_, own, _ := strings.Cut("\n"+string(groups), "\n0::")
	own, _, _ = strings.Cut(own, "\n")
	for _, root := range []string{"/sys/fs/cgroup", "/sys/fs/cgroup/unified"} {
		if _, err := os.Stat(filepath.Join(root, own, "cgroup.controllers")); err == nil {
			return filepath.Join(root, own), nil
		}
	}
	return "", errors.New("measuring CPU time needs cgroup v2, which is not mounted")
}

// Add makes a command count, which must not have started. A nil meter ignores it.
func (m *Meter) Add(cmd *exec.Cmd) {
	if m == nil {
		return
	}
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.UseCgroupFD = true
	cmd.SysProcAttr.CgroupFD = int(m.group.Fd())
}

// Total returns the user and system time so far.
func (m *Meter) Total() (time.Duration, error) {
	path := filepath.Join(m.group.Name(), "cpu.stat")
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	var microseconds int64
	_, err = fmt.Sscanf(string(text), "usage_usec %d", &microseconds)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", path, err)
	}
	return time.Duration(microseconds) * time.Microsecond, nil
}

// Close kills the processes that are left, and removes the control group.
func (m *Meter) Close() error {
	dir := m.group.Name()
	killErr := os.WriteFile(filepath.Join(dir, "cgroup.kill"), []byte("1"), 0)
	deadline := time.Now().Add(time.Minute)
	for {
		err := os.Remove(dir)
		if !errors.Is(err, syscall.EBUSY) || killErr != nil || time.Now().After(deadline) {
			return errors.Join(killErr, err, m.group.Close())
		}
		time.Sleep(10 * time.Millisecond)
	}
}
