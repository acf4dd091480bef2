package recipestest

import (
	"crypto/sha256"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// memory holds probe output. Tasks with the same probe share state, so a task that has
// not been probed yet sees what another one left. However, a task's sample ignores
// other tasks on the same resource, such as two lines in one file, so each task then
// keeps its own output. The exception is tasks that undo each other, such as Before and
// After in a rolling update.
type memory struct {
	prints map[at]output
	shared map[at]bool // probes whose tasks do not keep their own output
}

// output is what a probe prints.
type output struct {
	text string
	own  []ownOutput // never changed in place, so clones of a memory share it
}

// ownOutput is what a probe prints to the task of that name.
type ownOutput struct{ name, text string }

// at is where a probe looks.
type at struct {
	host  string
	probe [sha256.Size]byte // its text would take most of the memory of a large simulation
}

func probeAt(host string, probe sh.Script) at { return at{host, sha256.Sum256([]byte(probe))} }

func newMemory() memory { return memory{map[at]output{}, map[at]bool{}} }

// set lets the probe print the text, whatever asks.
func (m memory) set(where at, text string) { m.prints[where] = output{text: text} }

// done lets the probe print the text to the task that has changed it, and to
// those that were not done yet.
func (m memory) done(where at, name, text string) {
	if m.shared[where] {
		m.set(where, text)
		return
	}
	m.prints[where] = output{text, m.prints[where].with(name, text)}
}

// undo lets the probe print the text to one task only, or to all if it has had no output.
func (m memory) undo(where at, name, text string) {
	out, known := m.prints[where]
	if !known {
		out.text = text
	}
	m.prints[where] = output{out.text, out.with(name, text)}
}

// with returns the own outputs, with a new one for the task of that name.
func (out output) with(name, text string) []ownOutput {
	others := slices.DeleteFunc(slices.Clone(out.own), func(o ownOutput) bool { return o.name == name })
	return append(others, ownOutput{name, text})
}

// get returns what the probe prints to the task.
func (m memory) get(where at, name string) (text string, known bool) {
	out, known := m.prints[where]
	for _, o := range out.own {
		if o.name == name {
			return o.text, true
		}
	}
	return out.text, known
}

// clone returns a memory that can be changed without this one.
func (m memory) clone() memory { return memory{maps.Clone(m.prints), m.shared} }
