package interp

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// If a check does not know whether a task runs, or with what result, it must not go on with the old
// values of what the task defines:
//
//	- set_fact: {version: "{{ download.stdout }}"}
//
// Here version becomes unknown. If even the names are not known, all that are undefined so far do.

// unknownDefinitions returns the change that makes unknown what the call may define, or nil.
func (c *call) unknownDefinitions(unknown jinja.Unknown) varChange {
	anything := func(s vars.State) vars.State { return s.WithUnknownNames(unknown.Cause) }
	m := c.run.modules[c.task.Module]
	a := c.run.actions[c.task.Module]
	switch readsFile := a.defines && m.Sources.Dir != ""; {
	case readsFile && c.driver.Check():
		return c.unknownFileVariables(unknown)
	case a.includes && c.check != nil: // see [call.mayInclude]
		return nil
	case readsFile || a.includes || slices.Contains(m.Facts, "*"), m.Run == nil && strings.HasSuffix(c.task.Module, "_facts"):
		return anything
	case len(m.Facts) > 0:
		facts := c.unknownFacts(m, unknown)
		return func(s vars.State) vars.State { return s.WithFacts(facts) }
	case !a.defines:
		return nil
	}
	return func(s vars.State) vars.State {
		for _, args := range c.task.Args {
			for _, e := range args.Pairs {
				key, err := c.view.Text(value.Node{Place: e.Place, Kind: value.Text, Text: e.Key})
				s = s.WithSet(cmp.Or(key, e.Key), unknown)
				if err != nil {
					s = anything(s)
				}
			}
			if args.Kind != value.Mapping {
				s = anything(s)
			}
		}
		return s
	}
}

// unknownFacts returns the facts that a module declares.
func (c *call) unknownFacts(m module.Module, unknown jinja.Unknown) *jinja.Dict {
	facts := &jinja.Dict{}
	for _, name := range m.Facts {
		if prefix, param, ok := strings.Cut(strings.TrimSuffix(name, "}"), "{"); ok {
			k := keyword.Evaluator{View: c.view}
			given, _ := c.arguments(&k, m, nil).Lookup(param)
			name = prefix + k.Print(given)
		}
		facts.Set(name, unknown)
	}
	return facts
}
