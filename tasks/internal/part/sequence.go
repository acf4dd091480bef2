package part

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/newfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Sequence makes one task of several, which manage different things. All are planned from one
// probe, and applied in order.
type Sequence []Member

// Member is one task of a [Sequence]. It must be a [tasks.Sampler].
type Member struct {
	Task tasks.Task
	File string // the name of the file that it writes, if any, by which its steps are told apart

	// Expected is what its probe will print after the earlier members. If those have steps, and it cannot be
	// planned as the host is now, it is planned from this.
	Expected string
}

// NewUnit is what the probe of a systemd unit prints once its file has been written.
const NewUnit = "LoadState=loaded\nActiveState=inactive\nSubState=dead\nUnitFileState=disabled\nNeedDaemonReload=no\n"

// separator stands between the members' outputs, which include the text of files.
func separator() string { return fmt.Sprintf("\n%x\n", sha256.Sum256([]byte("the next member"))) }

// Probe runs the probes of all members.
func (s Sequence) Probe() sh.Script {
	var scripts []sh.Script
	for _, m := range s {
		scripts = append(scripts, sh.Cmd("printf", "%s", separator()), sh.Subshell(m.Task.Probe()))
	}
	return sh.Lines(scripts[1:]...)
}

// Change plans all members, and joins their steps.
func (s Sequence) Change(got string) (all tasks.Change, err error) {
	outputs := strings.Split(got, separator())
	if len(outputs) != len(s) {
		return all, fmt.Errorf("probe printed %d parts, want %d", len(outputs), len(s))
	}
	for i, m := range s {
		c, err := m.Task.Plan(outputs[i])
		if err != nil && m.Expected != "" && !all.Empty() {
			c, err = m.Task.Plan(m.Expected)
			for j := range c.Steps {
				c.Steps[j].Preview = "" // it would see the host as it is now
			}
		}
		if err != nil {
			return tasks.Change{}, err
		}
		all.Found = cmp.Or(all.Found, c.Found)
		all.Warning = cmp.Or(all.Warning, c.Warning)
		all.Tentative = cmp.Or(all.Tentative, c.Tentative)
		for _, step := range c.Steps {
			all.Steps = m.appendStep(all.Steps, step)
		}
	}
	if !all.Empty() {
		all.Tentative = ""
	}
	return all, nil
}

func (m Member) appendStep(steps []tasks.Step, step tasks.Step) []tasks.Step {
	switch {
	case reloadsSystemd(step): // once is enough, after the last file
		steps = slices.DeleteFunc(steps, reloadsSystemd)
	case m.File != "":
		step.Field = m.File + " " + step.Field
		step.Summary.Planned = newfile.Named(step.Summary.Planned, m.File)
		step.Summary.Done = newfile.Named(step.Summary.Done, m.File)
	}
	return append(steps, step)
}

func reloadsSystemd(step tasks.Step) bool { return step.Field == "unit files" }

// Sample joins the members' samples.
func (s Sequence) Sample() (before, after string) {
	befores := make([]string, len(s))
	afters := make([]string, len(s))
	for i, m := range s {
		befores[i], afters[i] = m.Task.(tasks.Sampler).Sample()
	}
	return strings.Join(befores, separator()), strings.Join(afters, separator())
}

// Effects returns what any member reads and alters.
func (s Sequence) Effects(got string) (all tasks.Effects) {
	for _, m := range s {
		var output string
		output, got, _ = strings.Cut(got, separator())
		e := Effects(m.Task, output)
		all.Reads = append(all.Reads, e.Reads...)
		all.Alters = append(all.Alters, e.Alters...)
	}
	return all
}
