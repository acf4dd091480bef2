package interp

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/dataflow"
	"github.com/hrun-dev/hrun/internal/roster"
	"github.com/hrun-dev/hrun/internal/value"
)

// dataflow finds out which inputs of a plan end only in messages, given all the files of the run.
func (r *Run) dataflow(files []string, s *scan) *dataflow.Graph {
	g := &dataflow.Graph{Replaced: func(action string) bool { return r.bridge.Replaces(action, nil) }}
	for _, path := range files {
		r.addFile(g, path, s)
	}
	o := r.options
	g.Text(o.Settings.Managed)
	all := roster.Unwrap(o.Inventory.Roster(o.Localhost))
	local, _ := all.Host(o.Localhost.Name)
	for _, h := range append(slices.Clip(o.Inventory.Hosts()), *local) {
		for name := range h.Vars {
			g.Define(name, all.Written(&h, name))
		}
	}
	for _, p := range r.plays {
		for _, n := range slices.Concat(p.params, p.recipe.nodes()) {
			g.Node(n)
		}
		if p.recipe != nil || p.single != nil || p.tree.Hosts == nil || r.UsesGo() {
			g.AnyVariable()
		}
	}
	return g
}

// addFile adds a file as what the run uses it for.
func (r *Run) addFile(g *dataflow.Graph, path string, s *scan) {
	_, isVarsFile := r.reads.varsFiles.Load(path)
	_, lookedUp := r.reads.lookedUp.Load(path)
	isMeta := strings.Contains(path, "/meta/")
	if lookedUp || isMeta || !s.sources[path] && !isVarsFile {
		g.Text(r.textOf(path))
		return
	}
	switch root, err := r.vars.ReadYAML(path); {
	case err != nil:
		g.Text(r.textOf(path))
	case root.Kind == value.Mapping:
		g.Variables(root)
	default:
		g.Tasks(root)
	}
}

// isIdleFile reports whether a file is read only by lookups that cannot reach a change.
func (r *Run) isIdleFile(g *dataflow.Graph, path string, s *scan) bool {
	_, lookedUp := r.reads.lookedUp.Load(path)
	_, readOtherwise := r.reads.files.Load(path)
	onlyLookedUp := (lookedUp || s.read[path] != "") && !readOtherwise && !s.direct[path]
	return onlyLookedUp && g.IdleFile(filepath.Base(path))
}
