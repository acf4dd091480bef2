package expect

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/condition"
)

// Effects implements [tasks.Declarer]. Conditions other than paths and units may depend on other
// hosts, so they declare nothing.
func (t That) Effects(string) tasks.Effects {
	switch c := t.Condition.(type) {
	case nil:
		return tasks.Effects{}
	case condition.Path:
		return tasks.Effects{Reads: tasks.Path.Of(c.Path)}
	case condition.Unit:
		return tasks.Effects{Reads: tasks.Unit.Of(c.Name)}
	}
	return effect.With(effect.Manages(effect.Undeclared.Of(t.String())), effect.Confined)
}
