package interp

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
)

// newBridge returns the run's bridge to ansible-core, which has started nothing yet.
func newBridge(o Options) *bridge.Bridge {
	ctx := cmp.Or(o.Context, roster.Unwrap(o.Inventory.Roster(o.Localhost)).Resolver().Context())
	file, _ := roster.Unwrap(o.Inventory.Roster(inventory.Host{})).Config()
	index := plugins.New(ctx, o.Settings.SearchPaths(), o.CollectionsPath)
	return bridge.New(index, file, func(stop func()) { program.AtEnd(ctx, stop) })
}

// Bridge returns what runs the plugins that hrun does not implement.
func (r *Run) Bridge() *bridge.Bridge { return r.bridge }

// Scratch returns a loader and a bridge for reading what the run may never include. Those files must not
// count for a saved plan, and their plugins must not serve the run.
func (r *Run) Scratch() (*project.Loader, *bridge.Bridge) {
	b := newBridge(r.options)
	b.Core = r.bridge.Core
	owners, playbooks := r.bridge.Owners()
	for _, dir := range owners {
		b.Add(dir, slices.Contains(playbooks, dir))
	}
	return r.newLoader(r.vars.InspectYAML, nil, b.Add), b
}

// taskTimeout returns the run's time limit for a script, or 0.
func (r *Run) taskTimeout() time.Duration {
	if d := r.engine(); d != nil {
		return d.TaskTimeout()
	}
	return 0
}

// bridges reports whether a call is for the bridge, because hrun does not implement its
// module, or the project has its own of that name.
func (c *call) bridges(action string) bool {
	_, native := c.run.modules[project.ShortName(action)]
	return !native || !c.controlsFlow() && c.run.bridge.Replaces(action, c.task.Collections)
}

// defineRegistered gives the host the variables of [bridge.TakeVariables].
func defineRegistered(c *call, layers *jinja.Dict) {
	for layer, v := range layers.All {
		variables, _ := v.(*jinja.Dict)
		for name := range variables.All {
			c.defined = append(c.defined, fmt.Sprint(name))
		}
		if c.hasNoLog() {
			c.run.vars.Infer(variables, secret.Unlogged, secret.NoLog, vars.Whole)
		}
		c.define(func(s vars.State) vars.State {
			switch layer {
			case "CACHEABLE_FACT":
				return s.WithFacts(variables)
			case "INCLUDE_VARS":
				return s.WithIncluded(vars.Written(variables))
			}
			for name, item := range variables.All {
				s = s.WithSet(fmt.Sprint(name), item)
			}
			return s
		})
	}
}
