package recipestest

import (
	"crypto/sha256"
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// memory holds probe output. Tasks with the same probe share state, so a task that has
// not been probed yet sees what another one left. However, a task's sample ignores
// other tasks on the same resource, such as two lines in one file, so each task then
// keeps its own output. The exceptions are tasks that undo each other, such as Before and
// After in a rolling update, and tasks of one name that conflict.
type memory struct {
	prints map[at]output
	shared map[at]bool          // probes whose tasks do not keep their own output
	undoes map[at]map[at]string // what other probes print once the task of a shared one is applied
}

// output is what a probe prints.
type output struct {
	text string
	own  []ownOutput // never changed in place, so clones of a memory share it
}

// ownOutput is what a probe prints to a task, and to others of its name that have none of their own.
type ownOutput struct {
	task       tasks.Task
	name, text string
}

// at is where a probe looks.
type at struct {
	host  string
	probe [sha256.Size]byte // its text would take most of the memory of a large simulation
}

func probeAt(host string, probe sh.Script) at { return at{host, sha256.Sum256([]byte(probe))} }

func newMemory() memory { return memory{map[at]output{}, map[at]bool{}, map[at]map[at]string{}} }

// set lets the probe print the text, whatever asks.
func (m memory) set(where at, text string) { m.prints[where] = output{text: text} }

// done lets the probe print the text to the task that has changed it, and to
// those that were not done yet.
func (m memory) done(where at, t tasks.Task, text string) {
	if m.shared[where] {
		m.set(where, text)
		for other, undone := range m.undoes[where] {
			m.set(other, undone)
		}
		return
	}
	latest := ownOutput{t, t.String(), text}
	kept := slices.DeleteFunc(slices.Clone(m.prints[where].own), func(o ownOutput) bool { return o.name == latest.name && !complement(o, latest) })
	m.prints[where] = output{text, append(kept, latest)}
}

// undo lets the probe print the text to the tasks of one name only, or to all if it has had no output.
func (m memory) undo(where at, t tasks.Task, text string) {
	out, known := m.prints[where]
	if !known {
		out.text = text
	}
	latest := ownOutput{t, t.String(), text}
	others := slices.DeleteFunc(slices.Clone(out.own), func(o ownOutput) bool { return o.name == latest.name })
	m.prints[where] = output{out.text, append(others, latest)}
}

// reopen lets the probe print the text to one task. Its namesakes keep what they have left.
func (m memory) reopen(where at, t tasks.Task, text string) {
	out, known := m.prints[where]
	if !known {
		out.text = text
	}
	others := slices.DeleteFunc(slices.Clone(out.own), func(o ownOutput) bool { return reflect.DeepEqual(o.task, t) })
	m.prints[where] = output{out.text, append(others, ownOutput{t, t.String(), text})}
}

// get returns what the probe prints to the task.
func (m memory) get(where at, t tasks.Task) (text string, known bool) {
	out, known := m.prints[where]
	text, name := out.text, t.String()
	for i, o := range out.own {
		if o.name != name {
			continue
		}
		if i == len(out.own)-1 || reflect.DeepEqual(o.task, t) {
			return o.text, true
		}
		text = o.text
	}
	return text, known
}

// clone returns a memory that can be changed without this one.
func (m memory) clone() memory { return memory{maps.Clone(m.prints), m.shared, m.undoes} }
