package recipestest

import (
	"maps"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// memory holds probe output. Tasks with the same probe share state, so a task that has
// not been probed yet sees what another one left. However, a task's sample ignores
// other tasks on the same resource, such as two lines in one file, so each task then
// keeps its own output. The exception is tasks that undo each other, such as Before and
// After in a rolling update.
type memory struct {
	prints map[at]string
	own    map[at]map[string]string // by name of the task
	shared map[at]bool              // probes whose tasks do not keep their own output
}

// at is where a probe looks.
type at struct {
	host  string
	probe sh.Script
}

func newMemory() memory {
	return memory{map[at]string{}, map[at]map[string]string{}, map[at]bool{}}
}

// set lets the probe print the text, whatever asks.
func (m memory) set(where at, text string) {
	m.prints[where] = text
	delete(m.own, where)
}

// done lets the probe print the text to the task that has changed it, and to
// those that were not done yet.
func (m memory) done(where at, name, text string) {
	if m.shared[where] {
		m.set(where, text)
		return
	}
	m.prints[where] = text
	if m.own[where] == nil {
		m.own[where] = map[string]string{}
	}
	m.own[where][name] = text
}

// get returns what the probe prints to the task.
func (m memory) get(where at, name string) (text string, known bool) {
	if text, known = m.own[where][name]; !known {
		text, known = m.prints[where]
	}
	return text, known
}

// clone returns a memory that can be changed without this one.
func (m memory) clone() memory {
	c := memory{maps.Clone(m.prints), maps.Clone(m.own), m.shared}
	for where, own := range c.own {
		c.own[where] = maps.Clone(own)
	}
	return c
}
