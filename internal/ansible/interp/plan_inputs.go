package interp

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/value"
)

// inputs describes the run as it is now.
func (r *Run) inputs() *inputs.Run {
	o := r.options
	in := &inputs.Run{
		Build: program.BuildOf(o.Context), Inventory: o.Inventory, Localhost: o.Localhost, Settings: o.Settings,
		LegacyValues: o.LegacyValues, ForceHandlers: o.ForceHandlers, CheckCommands: o.CheckCommands,
		FirstStage: o.FirstStage, Several: r.several,
		WorkDir: r.workDir, GoRoleDirs: slices.Collect(maps.Keys(o.GoRoles)), RoleRoots: r.Loader.RoleRoots,
		NewLoader: r.quietLoader, UsesGo: r.UsesGo,
		Modules: r.modules, Vars: r.vars, Bridge: r.bridge, Reader: r.reader, Reads: &r.reads,
	}
	r.mu.Lock()
	in.Sources = slices.Collect(maps.Keys(r.sources))
	r.mu.Unlock()
	for _, p := range r.plays {
		in.Plays = append(in.Plays, p.inputs())
	}
	return in
}

func (p *Play) inputs() *inputs.Play {
	in := &inputs.Play{
		Number: p.number, Tree: p.tree, Hosts: p.knownHosts(), Params: p.params, Selects: p.selects,
		Connects: p.connects, IsGoInclude: p.isGoInclude, Nodes: p.recipe.nodes(),
	}
	if p.recipe != nil {
		in.FromGo = p.recipe.fingerprints
	} else if p.single != nil {
		in.FromGo = func(yield func(name, sum string) bool) {
			yield("a call of the module "+p.single.Action, p.fingerprint())
		}
	}
	return in
}

// Pin implements [planinput.Source].
func (r *Run) Pin(in *planinput.Inputs) {
	if len(r.plays) > 0 {
		r.inputs().Pin(in)
	}
}

// Dir implements [planinput.Source].
func (r *Run) Dir() string {
	if len(r.plays) == 0 {
		return ""
	}
	return paths.Abs(r.plays[0].tree.Dir)
}

// MayVary implements [planinput.Source].
func (r *Run) MayVary() bool { return r.reader.Log.MayVary() }

// traceReads notes what a call would read that the check does not carry out, although the run may.
func (c *call) traceReads() {
	if !c.run.book.IsOpen() {
		return
	}
	view := c.quietView()
	var templates []string
	kind, names := inputs.SourcesOf(c.run.modules[c.task.Module], c.task)
	for _, n := range names {
		if name, err := view.Text(n); err == nil && name != "" {
			if path, err := view.Find(kind, name); err == nil && kind == "templates" {
				templates = append(templates, path)
			} else if err == nil {
				c.run.reads.Tree(path)
			} else if len(c.scope.keywords.When) == 0 {
				c.run.reader.Log.NoteMissingSource(name)
			}
		}
	}
	nodes := valuesOfCall(c)
	for _, condition := range c.scope.keywords.When {
		nodes = append(nodes, value.Node{Kind: value.Text, Text: "{{ " + condition.Text + " }}"})
	}
	view.Trace(nodes, templates...)
}

// valuesOfCall returns the templates whose values may reach a call's module.
func valuesOfCall(c *call) []value.Node {
	nodes := slices.Concat(c.task.Args, c.scope.keywords.Environment, c.scope.keywords.ModuleDefaults)
	if c.task.Loop != nil {
		nodes = append(nodes, c.task.Loop.Items)
	}
	return nodes
}
