//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/cputime"
)

// A contender runs minRounds times, and then up to maxRounds, until it has taken its allowance.
const (
	minRounds = 3
	maxRounds = 11
	allowance = 8 * time.Second
)

// A contender is a command that is measured.
type contender struct {
	name    string
	command []string
	hosts   *group       // if set, closed when the command is stopped, so that its work ends too
	before  func()       // optional; not measured
	after   func(string) // optional; checks the result, and gets the command's output

	runs    []usage
	stopped time.Duration // the limit, if a run has exceeded it
}

// usage is what one run of a command has taken.
type usage struct {
	wall         time.Duration
	cpu, hostCPU time.Duration // on the control node, and on all sandboxes
	peak         int64         // resident bytes
}

// race runs the contenders in turn, round after round, so that all see the same machine.
func (t *trial) race(contenders ...*contender) {
	for range t.size(maxRounds, 1) {
		for _, c := range contenders {
			var spent time.Duration
			for _, u := range c.runs {
				spent += u.wall
			}
			if c.stopped == 0 && (len(c.runs) < minRounds || spent < allowance) {
				t.runOnce(c)
			}
		}
	}
}

func (t *trial) runOnce(c *contender) {
	if c.before != nil {
		c.before()
	}
	if !t.small {
		syscall.Sync() // or the command would pay for earlier writes
	}
	ctx, cancel := context.WithTimeout(t.ctx, t.limit)
	defer cancel()
	u, out, err := t.measure(ctx, c.command)
	must(t.ctx.Err())
	if err != nil && ctx.Err() != nil {
		log.Printf("  %s: stopped", c.name)
		c.stopped = t.limit
		if c.hosts != nil {
			must(c.hosts.close())
		}
		return
	}
	must(err)
	log.Printf("  %s: %s%s", c.name, seconds(u.wall), cpuTimes(u.cpu, u.hostCPU))
	if c.after != nil {
		c.after(out)
	}
	c.runs = append(c.runs, u)
}

// setUp runs a command that is not measured, and so has no time limit.
func (t *trial) setUp(command ...string) {
	_, _, err := t.execute(t.ctx, command)
	must(err)
}

// measure is like execute, and adds the CPU times.
func (t *trial) measure(ctx context.Context, command []string) (usage, string, error) {
	total := func(m *cputime.Meter) time.Duration {
		d, err := m.Total()
		must(err)
		return d
	}
	cmd := t.command(ctx, slices.Concat(t.wrapper, command))
	t.control.Add(cmd)
	control, hosts := total(t.control), total(t.hosts)
	u, out, err := timed(cmd)
	u.cpu, u.hostCPU = total(t.control)-control, total(t.hosts)-hosts
	return u, out, err
}

// execute runs a command, and returns its output.
func (t *trial) execute(ctx context.Context, command []string) (usage, string, error) {
	return timed(t.command(ctx, command))
}

// command returns a command without the user's agent and Ansible settings.
func (t *trial) command(ctx context.Context, command []string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = t.dir
	cmd.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "ANSIBLE_") || strings.HasPrefix(v, "SSH_AUTH_SOCK=")
	}), "ANSIBLE_CONFIG="+t.ansibleConfig, "LC_ALL=C.UTF-8", "XDG_STATE_HOME="+t.path("xdg"))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = 5 * time.Second
	return cmd
}

func timed(cmd *exec.Cmd) (usage, string, error) {
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	began := time.Now()
	if err := cmd.Run(); err != nil {
		return usage{}, "", fmt.Errorf("%s: %w\n%s", cmd, err, out.Bytes()[max(0, out.Len()-4000):])
	}
	peak := int64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) << 10
	return usage{wall: time.Since(began), peak: peak}, out.String(), nil
}

// median returns the median of one aspect of the runs, of which there must be some.
func (c *contender) median(of func(usage) float64) float64 {
	var all []float64
	for _, u := range c.runs {
		all = append(all, of(u))
	}
	slices.Sort(all)
	return (all[(len(all)-1)/2] + all[len(all)/2]) / 2
}

// wall returns the wall time. Its text has the CPU times too.
func (c *contender) wall() figure {
	f := c.time(func(u usage) float64 { return float64(u.wall) })
	f.text += cpuTimes(time.Duration(c.cpu().value), time.Duration(c.hostCPU().value))
	return f
}

func (c *contender) cpu() figure { return c.time(func(u usage) float64 { return float64(u.cpu) }) }

func (c *contender) hostCPU() figure {
	return c.time(func(u usage) float64 { return float64(u.hostCPU) })
}

func (c *contender) time(of func(usage) float64) figure {
	if c.stopped > 0 {
		return figure{label: c.name, text: fmt.Sprintf("stopped after %g s", c.stopped.Seconds())}
	}
	median := c.median(of)
	f := figure{c.name, seconds(time.Duration(median)), median}
	if len(c.runs) == 1 {
		f.text += " (one run)"
	}
	return f
}
