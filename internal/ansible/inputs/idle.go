package inputs

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/dataflow"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/value"
)

// inputFlow tells which inputs of a plan end only in messages. It implements [planinput.Flow].
type inputFlow struct {
	*dataflow.Graph
	run   *Run
	known map[string]bool // the files that the graph has
}

func (f *inputFlow) Idle(input string) bool {
	if name, ok := strings.CutPrefix(input, planinput.Env); ok {
		return f.IdleEnv(name)
	}
	if name, ok := strings.CutPrefix(input, planinput.Variable); ok {
		return f.IdleVariable(strings.TrimSuffix(name, planinput.OfOthers))
	}
	if name, ok := strings.CutPrefix(input, planinput.File); ok {
		return f.IdleFile(filepath.Base(name))
	}
	return !readsGroups(f.Graph)
}

func readsGroups(g *dataflow.Graph) bool {
	return g.Reaches("groups", "group_names", "inventory_hostnames", "with_inventory_hostnames")
}

func (f *inputFlow) Add(path string, isTemplate bool) {
	if f.known[path] {
		return
	}
	f.known[path] = true
	if isTemplate || !f.addYAML(path) {
		content, _, _ := f.run.Vars.Inspect(path) // no task can use what cannot be read
		f.Text(string(content))
	}
}

// addYAML adds a file of variables or of tasks, and reports whether it is one.
func (f *inputFlow) addYAML(path string) bool {
	switch root, err := f.run.Vars.InspectYAML(path); {
	case err != nil || strings.Contains(path, "/meta/"):
		return false
	case root.Kind == value.Mapping:
		f.Variables(root)
	case strings.Contains(path, "/handlers/"):
		f.Handlers(root)
	default:
		f.Tasks(root)
	}
	return true
}

// dataflow returns the flow for the files that the run is known to read.
func (r *Run) dataflow(files []string, s *scan) *inputFlow {
	g := &dataflow.Graph{Replaced: func(action string) bool { return r.Bridge.Replaces(action, nil) }}
	f := &inputFlow{g, r, map[string]bool{}}
	for _, path := range files {
		f.addFound(path, s)
	}
	g.Text(r.Settings.Managed)
	all := r.roster()
	local, _ := all.Host(r.Localhost.Name)
	for _, h := range append(slices.Clip(r.Inventory.Hosts()), *local) {
		for name := range h.Vars {
			g.Define(name, all.Written(&h, name))
		}
	}
	for _, p := range r.Plays {
		for _, n := range slices.Concat(p.Params, p.Nodes) {
			g.Node(n)
		}
		if p.FromGo != nil || p.Tree.Hosts == nil || r.UsesGo() {
			g.AnyVariable()
		}
	}
	return f
}

// addFound adds a file as what the run uses it for. One that is too large to be searched is left for
// the run to add, if that evaluates it.
func (f *inputFlow) addFound(path string, s *scan) {
	_, isVarsFile := f.run.Reads.varsFiles.Load(path)
	_, lookedUp := f.run.Reads.lookedUp.Load(path)
	isYAML := !lookedUp && (s.sources[path] || isVarsFile)
	if isYAML && f.addYAML(path) {
		f.known[path] = true
		return
	}
	text := f.run.textOf(path)
	f.known[path] = text != ""
	f.Text(text)
}

// isIdleFile reports whether a file is read only by lookups that cannot reach a change.
func (r *Run) isIdleFile(g *dataflow.Graph, path string, s *scan) bool {
	_, lookedUp := r.Reads.lookedUp.Load(path)
	_, readOtherwise := r.Reads.files.Load(path)
	onlyLookedUp := (lookedUp || s.read[path] != "") && !readOtherwise && !s.direct[path]
	return onlyLookedUp && g.IdleFile(filepath.Base(path))
}
