// Package installer has the code that the package tasks share.
package installer

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Difference lists the packages that have to change.
type Difference struct{ was, want []string }

// Add records a package with its present and its desired version or state.
func (d *Difference) Add(name, was, want string) {
	d.was, d.want = append(d.was, name+" "+was), append(d.want, name+" "+want)
}

// Empty reports whether no package has to change.
func (d Difference) Empty() bool { return len(d.was) == 0 }

// Change returns the transaction that removes the difference, if there is one. It counts as
// work that always runs, because playbooks read its output, and because the package manager
// may satisfy a request in ways that a probe cannot verify.
func (d Difference) Change(do sh.Script) tasks.Change {
	if d.Empty() {
		return tasks.Change{}
	}
	return tasks.Change{Always: true, Steps: []tasks.Step{{
		Op: tasks.Update, Field: "packages", Was: strings.Join(d.was, "\n"), Want: strings.Join(d.want, "\n"), Do: do,
	}}}
}

// Work is a task that runs a command whose effect cannot be known beforehand.
type Work struct {
	Title string // the command, as it is shown
	Do    sh.Script

	Alters []effect.Resource `definition:"-"`

	// Lists is set if the command only refreshes package lists. It is a pattern for their files.
	Lists sh.Script `definition:"-"`
}

// Effects implements [tasks.Declarer].
func (w Work) Effects(string) effect.Effects { return effect.Effects{Alters: w.Alters} }

func (w Work) String() string { return w.Title }

// Probe is empty, unless it has to tell whether there are lists.
func (w Work) Probe() sh.Script {
	return hosttask.If(w.Lists != "", "for list in "+w.Lists+`; do [ ! -e "$list" ] || { echo lists; break; }; done`)
}

// Sample is empty.
func (Work) Sample() (before, after string) { return "", "" }

// Plan always runs the command.
func (w Work) Plan(got string) (tasks.Change, error) {
	c := tasks.Change{Always: true, Steps: []tasks.Step{{
		Op: tasks.Run, Field: "command", Was: "due", Want: "done", Do: login.UnderPython(login.Complete(w.Do)),
		Summary: tasks.Summary{Planned: "would run " + w.Title, Done: "ran " + w.Title, Complete: true},
	}}}
	if w.Lists != "" && got != "" {
		c.Found = pkglists.Old
	}
	return c, nil
}

// Read is a task that only runs a probe, whose output no planned change affects.
type Read struct {
	Title  string
	Script sh.Script
}

func (r Read) String() string { return r.Title }

// Effects is empty.
func (Read) Effects(string) effect.Effects { return effect.Effects{} }

// Probe returns the script.
func (r Read) Probe() sh.Script { return r.Script }

// Sample is empty.
func (Read) Sample() (before, after string) { return "", "" }

// Plan has no steps.
func (Read) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// Words returns a script with each text as a word, and a space before each.
func Words(texts []string) (s sh.Script) {
	for _, text := range texts {
		s += " " + sh.Word(text)
	}
	return s
}
