package explain

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/value"
)

// Definition is a value that something gives to a variable. Each of many tasks that set one variable
// lists the definitions of all earlier ones, so variables of the same name share them.
type Definition struct {
	Level  string
	Place  value.Place
	Value  *value.Node // as it is written; nil if it is not
	Doubts []vars.Doubt
	Counts bool // it may be the value, or be merged into it

	hidden    bool   // by no_log
	templates []code // of its value and its loop, if it counts
	number    uint64 // see [pool.number]
}

// newDefinition returns the part of a definition that a reference names.
func newDefinition(r reference, d *vars.Definition) *Definition {
	shown := &Definition{Level: d.Level, Place: d.Place, Doubts: d.Doubts, Counts: d.Counts, hidden: d.Hidden}
	if d.Value != nil {
		part, at, whole := r.within(*d.Value, d.Place)
		shown.Value = &part
		if at.File != "" {
			shown.Place = at
		}
		if d.Counts && (whole || part.Kind < value.List) {
			shown.templates = templatesIn(part)
		}
	}
	if d.Counts && d.Loop != nil {
		shown.templates = append(shown.templates, templatesIn(*d.Loop)...)
	}
	return shown
}

// definitions has those of the variables with one name.
type definitions map[*vars.Definition]*Definition

func (p pool) definitionsOf(name string) definitions {
	if p.definitions[name] == nil {
		p.definitions[name] = definitions{}
	}
	return p.definitions[name]
}

// get is like [newDefinition], but does that work once.
func (all definitions) get(r reference, d *vars.Definition) *Definition {
	if !d.Shared {
		return newDefinition(r, d)
	}
	shown := all[d]
	if shown == nil {
		shown = newDefinition(r, d)
		all[d] = shown
	}
	return shown
}

// number returns a number above zero that is equal for definitions with the same level, place and doubts.
func (p pool) number(d *Definition) uint64 {
	if d.number > 0 {
		return d.number
	}
	key := fmt.Appendf(nil, "%s %s;", d.Level, d.Place)
	for _, doubt := range d.Doubts {
		key = fmt.Appendf(key, "%q%s%q", doubt.Text, doubt.Place, doubt.Cause)
	}
	d.number = p.numbers[string(key)]
	if d.number == 0 {
		d.number = uint64(len(p.numbers) + 1)
		p.numbers[string(key)] = d.number
	}
	return d.number
}
