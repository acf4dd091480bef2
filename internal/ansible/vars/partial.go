package vars

import "github.com/hrun-dev/hrun/internal/jinja"

// Partial is the result of a task that has not run, as in a check. The keys that it lacks are unknown.
type Partial struct {
	*jinja.Dict
	Cause  string // the title of the task
	OfLoop bool   // it is the result of a whole loop, and so has the key "results"
}

// Keys implements [jinja.Mapping]. They are not known.
func (p *Partial) Keys() ([]any, error) { return nil, jinja.Unknown{Cause: p.Cause} }

// Get implements [jinja.Mapping].
func (p *Partial) Get(key any) (any, error) {
	name, _ := key.(string)
	if v, ok := p.Lookup(name); ok {
		return v, nil
	}
	_, reached := p.Lookup("changed")
	switch {
	case name == "results" && !p.OfLoop, name == "unreachable", name == "skipped" && reached:
		return jinja.Undefined{}, nil
	}
	return nil, jinja.Unknown{Cause: p.Cause}
}
