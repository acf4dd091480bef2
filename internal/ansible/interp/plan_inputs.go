package interp

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/dataflow"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// This file finds the inputs by which a saved plan is refused before its run begins: the files that the
// digest of a run covers, those that its check has read or traced, and the variables that any of them
// mention. The run is held to all others as it reads them; see plan_guard.go.

// reads is what a check has read on the control node. It implements [vars.Reads].
type reads struct {
	files, trees sync.Map // paths
	lookedUp     sync.Map // paths that lookups have found
	varsFiles    sync.Map // paths
	env, answers sync.Map // pairs of a name and a text
	delegated    sync.Map // see [planinput.Inputs.Delegated]
}

func (r *reads) File(path string)      { r.files.Store(path, true) }
func (r *reads) LookedUp(path string)  { r.lookedUp.Store(path, true) }
func (r *reads) Env(name, text string) { r.env.Store([2]string{name, text}, true) }

// traceReads notes what a call would read that the check does not carry out, although the run may.
func (c *call) traceReads() {
	if !c.run.book.IsOpen() {
		return
	}
	view := c.quietView()
	var templates []string
	kind, names := c.run.sourcesOf(c.task)
	for _, n := range names {
		if name, err := view.Text(n); err == nil && name != "" {
			if path, err := view.Find(kind, name); err == nil && kind == "templates" {
				templates = append(templates, path)
			} else if err == nil {
				c.run.reads.trees.Store(path, true)
			} else if len(c.scope.keywords.When) == 0 {
				c.run.reader.Log.NoteMissingSource(name)
			}
		}
	}
	nodes := slices.Concat(c.task.Args, c.scope.keywords.Environment, c.scope.keywords.ModuleDefaults)
	for _, condition := range c.scope.keywords.When {
		nodes = append(nodes, value.Node{Kind: value.Text, Text: "{{ " + condition.Text + " }}"})
	}
	if c.task.Loop != nil {
		nodes = append(nodes, c.task.Loop.Items)
	}
	view.Trace(nodes, templates...)
}

// Pin implements [planinput.Source].
func (r *Run) Pin(in *planinput.Inputs) {
	if len(r.plays) == 0 {
		return
	}
	s := r.scan(in.FileSums())
	found := map[string]bool{}
	for path := range s.files {
		found[path] = s.read[path] != "password" && !planinput.IsByproduct(path) && !isInventoryFile(path)
	}
	for path := range r.reads.trees.Range {
		tree := r.newScan(in.FileSums())
		tree.add("", path.(string))
		for path := range tree.files {
			found[path] = found[path] || !planinput.IsByproduct(path)
			s.direct[path] = true
		}
	}
	for _, read := range []*sync.Map{&r.reads.files, &r.reads.lookedUp} {
		for path := range read.Range {
			if info, err := os.Stat(path.(string)); err == nil && info.Mode().IsRegular() {
				found[path.(string)] = true
			}
		}
	}
	var files []string
	m := &mentions{words: map[string]bool{}}
	add := func(path string) {
		files = append(files, path)
		m.text(r.textOf(path))
	}
	for path, counts := range found {
		if counts {
			add(path)
		}
	}
	for _, p := range r.plays {
		m.nodes(slices.Concat(p.params, p.recipe.nodes())...)
		if p.recipe != nil {
			for title, sum := range p.recipe.fingerprints {
				in.Add("the task "+title, sum)
			}
		} else if p.single != nil {
			in.Add("a call of the module "+p.single.Action, p.fingerprint())
		} else if p.tree.Hosts == nil { // a Go recipe has chosen the hosts and the parameters
			in.Add("the parameter list of a role", fingerprint(value.Node{Kind: value.List, Items: p.params}))
		}
	}
	if m.words["group_by"] || m.words["add_host"] { // a host may get variables that it does not have yet
		for path := range s.files {
			if isInventoryFile(path) {
				add(path)
			}
		}
	}
	if r.UsesGo() { // its source does not spell out the names that it reads
		m.indirect = true
		m.words["groups"] = true
	}
	graph := r.dataflow(files, s)
	flow := graph.Graph
	in.AddFlow(r.options.FirstStage, graph)
	in.IdleNames = append(in.IdleNames, flow.IdleNames()...)
	for title := range r.reads.delegated.Range {
		in.Delegated = append(in.Delegated, title.(string))
	}
	r.extend(&in.Extent, s, files)
	r.deferInventory(in)
	for _, path := range files {
		in.Unless(r.isIdleFile(flow, path, s)).AddFile(pinnedName(path, s.top), path)
	}
	r.pinInventory(in, m, flow)
	r.pinSettings(in)
	in.JobTokens = r.reader.JobTokens
	for pair := range r.reads.env.Range {
		name := pair.([2]string)[0]
		text := pair.([2]string)[1]
		if !r.reader.IsSecretEnv(name) {
			in.Unless(flow.IdleEnv(name)).Add(planinput.Env+name, in.Planned.PlannedEnv(name, text))
		} else if !flow.IdleEnv(name) {
			in.SecretEnv = append(in.SecretEnv, name)
		}
	}
	for pair := range r.reads.answers.Range {
		name := pair.([2]string)[0]
		text := pair.([2]string)[1]
		in.Unless(flow.IdleVariable(name)).Add("the answer for "+name, text)
	}
}

func isInventoryFile(path string) bool {
	return strings.Contains(path, "/group_vars/") || strings.Contains(path, "/host_vars/")
}

// pinnedName names a file without the place of the checkout, or that of installed roles.
func pinnedName(path, top string) string {
	for _, dir := range []string{top, paths.Real(top)} {
		if rest, ok := strings.CutPrefix(path, strings.TrimSuffix(dir, "/")+"/"); ok {
			return rest
		}
	}
	for _, dir := range []string{"/ansible_collections/", "/roles/", "/group_vars/", "/host_vars/"} {
		if i := strings.LastIndex(path, dir); i >= 0 {
			return path[i+1:]
		}
	}
	return filepath.Base(path)
}

// textOf returns the content of a file, unless it cannot be a playbook or a template.
func (r *Run) textOf(path string) string {
	if info, err := os.Stat(path); err != nil || info.Size() > project.MaxFileSize {
		return ""
	}
	content, _, _ := r.vars.Inspect(path) // no task can use what cannot be read
	if bytes.IndexByte(content, 0) >= 0 {
		return ""
	}
	return string(content)
}

// mentions tells which variables some templates may read.
type mentions struct {
	words    map[string]bool
	indirect bool // they may compute the name of a variable
}

func (m *mentions) text(text string) {
	for w := range wordscan.Names(text) {
		m.words[w] = true
	}
	m.indirect = m.indirect || dataflow.ReadsIndirectly(text)
}

func (m *mentions) nodes(nodes ...value.Node) {
	for _, n := range nodes {
		m.text(n.Text)
		m.nodes(n.Items...)
		for _, e := range n.Pairs {
			m.nodes(e.Value)
		}
	}
}

// pinInventory adds the variables and groups that the run may read. A value may mention more of them.
func (r *Run) pinInventory(in *planinput.Inputs, m *mentions, flow *dataflow.Graph) {
	o := r.options
	all := roster.Unwrap(o.Inventory.Roster(o.Localhost))
	local, _ := all.Host(o.Localhost.Name)
	hosts := append(slices.Clip(o.Inventory.Hosts()), *local)
	variables := planinput.VariablesOf(all, hosts)
	read := map[string]bool{}
	for more := true; more; {
		more = false
		for name, byHost := range variables {
			if read[name] {
				continue
			}
			isNamed := m.words[name] || strings.HasPrefix(name, "ansible_")
			if isNamed || m.indirect && !variables.Generated(name) {
				read[name] = true
				more = true
				m.nodes(slices.Collect(maps.Values(byHost))...)
			}
		}
	}
	selected := program.BuildOf(o.Context).Selects
	others := slices.DeleteFunc(hosts, func(h inventory.Host) bool { return m.words[vars.HostVars] || selected(h.Name) })
	for name := range read {
		for _, h := range others {
			delete(variables[name], h.Name)
		}
		in.Unless(flow.IdleVariable(name)).AddVariable(name, variables[name])
	}
	if m.words["groups"] || m.words["group_names"] || m.words["inventory_hostnames"] {
		idle := !readsGroups(flow)
		for _, group := range all.Groups() {
			members, _ := all.Members(fmt.Sprint(group))
			in.Unless(idle).Add(fmt.Sprint("group ", group), fmt.Sprintf("%q", members))
		}
	}
}

// pinSettings adds those of ansible.cfg that change what a task does, and that no flag of apply overrides.
func (r *Run) pinSettings(in *planinput.Inputs) {
	o := r.options
	_, config := roster.Unwrap(o.Inventory.Roster(o.Localhost)).Config()
	private := o.Settings.PrivateRoleVars != nil && *o.Settings.PrivateRoleVars
	for name, on := range map[string]bool{"hash_behaviour": config.Merge, "jinja2_native": config.Native, "private_role_vars": private} {
		if on {
			in.Add("setting "+name, "")
		}
	}
	if o.Settings.Managed != "" {
		in.Add("setting ansible_managed", o.Settings.Managed)
	}
}
