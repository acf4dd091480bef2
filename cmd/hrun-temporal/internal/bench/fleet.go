//go:build linux

package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
	"sync/atomic"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// tasksPerHost includes the last, which is the only one that differs.
const tasksPerHost = 5

// configure is the recipe for simulated hosts.
type configure struct{}

func (configure) Build(p *recipes.Play) error {
	p.Stage("settings", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		for i := range tasksPerHost {
			h.Do(setting{fmt.Sprint("/srv/setting", i), h.Name})
		}
		return nil
	}))
	return nil
}

// setting is a task: a file with one word.
type setting struct{ Path, Want string }

func (s setting) String() string   { return "setting " + s.Path }
func (s setting) Probe() sh.Script { return "cat " + sh.Word(s.Path) }

func (s setting) Sample() (before, after string) { return "", s.Want }

func (s setting) Plan(got string) (c tasks.Change, err error) {
	c.Differ("value", got, s.Want, "printf %s "+sh.Word(s.Want)+" >"+sh.Word(s.Path))
	return c, nil
}

// fleet dials hosts that answer the programs for [configure] without a process. So all of hrun
// is measured, apart from SSH.
type fleet struct{ changes atomic.Int64 }

func (f *fleet) Dial(_ context.Context, h inventory.Host) (transport.Conn, error) {
	return &host{fleet: f, name: h.Name}, nil
}

type host struct {
	fleet   *fleet
	name    string
	changed atomic.Bool
}

func (*host) Upload(context.Context, io.Reader) (string, error) { return "", transport.ErrNoSFTP }
func (*host) Close() error                                      { return nil }

func (h *host) Shell(context.Context) (*transport.Shell, error) {
	program, stdin := io.Pipe()
	stdout, out := io.Pipe()
	stderr, errs := io.Pipe()
	exited := make(chan struct{})
	go func() {
		h.answer(bufio.NewScanner(program), out, errs)
		_, _, _ = program.Close(), out.Close(), errs.Close()
		close(exited)
	}()
	return &transport.Shell{
		Stdin: stdin, Stdout: stdout, Stderr: stderr,
		Wait:  func() error { <-exited; return nil },
		Close: func() error { _, _ = stdout.Close(), stderr.Close(); return stdin.Close() },
	}, nil
}

// answer recognizes the commands of package wire, and prints their marks at the end of each
// program. If that protocol changes, runs fail.
func (h *host) answer(program *bufio.Scanner, stdout, stderr io.Writer) {
	var nonce, links, last string // last is the number of the task that differs
	var out, errs []byte
	mark := func(text string) {
		out, errs = fmt.Appendf(out, "\n%s %s\n", nonce, text), fmt.Appendf(errs, "\n%s %s\n", nonce, text)
	}
	script := func(name, prints string) {
		mark("start " + name)
		out = append(out, prints...)
		mark("end " + name + " 0")
	}
	probe := func(task string) {
		if task == last && !h.changed.Load() {
			script("probe "+task, "old")
		} else {
			script("probe "+task, h.name)
		}
	}
	differs := fmt.Sprint("/srv/setting", tasksPerHost-1)
	for program.Scan() {
		line, word := program.Text(), ""
		is := func(before, after string) bool {
			rest, ok := strings.CutPrefix(line, before)
			if ok {
				word, _, _ = strings.Cut(rest, after)
			}
			return ok
		}
		switch {
		case is("_N=", "\n"):
			nonce = word
		case is("_self; ", "\n"):
			mark("hello 2 boot-of-" + h.name)
		case is(`_m "start lock`, "\n"):
			script("lock", "1:1\n")
		case is("_P", "=") && strings.Contains(line, differs):
			last = word
		case is("_r 'probe ", "'"):
			probe(word)
		case is("_r 'run ", "'"):
			script("run "+word, "")
		case is("_st=", ";"):
			links = word
		case is("_m '", "'"):
			mark(word)
		case is("_r 'apply ", "'"):
			script("apply "+word, "")
			h.changed.Store(true)
			h.fleet.changes.Add(1)
			probe(word)
		case is(`_m "stale`, "\n"):
			mark("stale " + links)
		case line == "_m done":
			mark("done")
			go stderr.Write(errs) // hrun reads both outputs in step
			_, _ = stdout.Write(out)
			out, errs = nil, nil
		}
	}
}
