package undo

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// notes collects what an undo does not reverse, so that each thing is named once for all hosts.
type notes struct {
	texts []string
	hosts map[string][]string // by text
}

func (n *notes) add(host string, texts []string) {
	if n.hosts == nil {
		n.hosts = map[string][]string{}
	}
	for _, text := range texts {
		if n.hosts[text] == nil {
			n.texts = append(n.texts, text)
		}
		if !slices.Contains(n.hosts[text], host) {
			n.hosts[text] = append(n.hosts[text], host)
		}
	}
}

// warn has the play name them before its first change. The warnings have no name, so no inventory can accept them.
func (n *notes) warn(p *recipes.Play) {
	for _, text := range n.texts {
		hosts := n.hosts[text]
		names := strings.Join(hosts, ", ")
		if len(hosts) > 4 {
			names = fmt.Sprintf("%s and %d more", strings.Join(hosts[:3], ", "), len(hosts)-3)
		}
		p.Warn("not undone on %s: %s", names, text)
	}
}

// notReversed returns a line for each thing that stays as the run has left it.
func (w work) notReversed(partial bool) (lines []string) {
	if w.log == nil {
		return nil
	}
	for _, c := range w.log.Changes {
		switch {
		case c.Irreversible != "" && c.Handler:
			lines = append(lines, fmt.Sprintf("%s (%s) is not repeated", c.Task, c.Irreversible))
		case c.Irreversible != "":
			lines = append(lines, fmt.Sprintf("%s (%s)", c.Task, c.Irreversible))
		}
		for _, e := range c.Entries {
			if e.Lost != "" && e.Before.Type != hostrecord.File && c.Account == "" {
				lines = append(lines, fmt.Sprintf("what is in %s: %s", e.Path, e.Lost))
			}
		}
	}
	for _, t := range w.paths {
		switch {
		case t.verdict == kept, t.verdict == refused && partial:
			lines = append(lines, t.path+" "+t.why)
		case t.verdict == restorable && t.links > 1 && t.before.Type == hostrecord.File && (t.replaced() || t.inode != t.now.Inode):
			lines = append(lines, t.path+" had other hard links, and comes back as a file of its own")
		}
	}
	if w.record.Damaged > 0 {
		lines = append(lines, "the record in "+w.record.Dir+" has damaged lines, so changes may be missing")
	}
	return append(lines, w.laterRestarts()...)
}

// laterRestarts names the units that the handlers of the next run have restarted or reloaded. This run may have
// left those pending, and the units then have its files.
func (w work) laterRestarts() (lines []string) {
	later := w.record.Logs[1+slices.IndexFunc(w.record.Logs, func(l hostrecord.Log) bool { return l.ID == w.log.ID }):]
	if len(later) == 0 || later[0].Undoes != "" {
		return nil
	}
	for _, c := range later[0].Changes {
		for _, r := range c.Repeats {
			isRepeated := slices.ContainsFunc(w.units, func(u unit) bool { return u.is(r.Unit) && u.interrupts() })
			if c.Handler && r.Name != "" && !isRepeated {
				lines = append(lines, fmt.Sprintf("run %s's %s of %s, which may have read these files, is not repeated", later[0].ID, r.Verb, r.Name))
			}
		}
	}
	return lines
}

// refusal is the only task of a host on which some paths cannot be restored. Without them, the others might
// make a configuration that has never worked.
type refusal struct {
	Run   string
	Paths []string // each with its reason
}

func (r refusal) String() string { return "paths of run " + r.Run }

func (refusal) Probe() sh.Script { return ":" }

func (refusal) Sample() (before, after string) { return "", "" }

func (r refusal) Plan(string) (tasks.Change, error) {
	return tasks.Change{}, &tasks.FinalError{Err: refusedError{errors.New(strings.Join(r.Paths, "\n"))}}
}

type refusedError struct{ error }

// Hint implements [tasks.Hinter].
func (refusedError) Hint() string {
	return "Nothing was undone on this host. Undo later runs first, or add --partial to leave these paths and restore the others, " +
		"or --force to restore those that have changed as well."
}
