package inputs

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
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Pin adds the inputs by which a saved plan is refused before its run begins: the files that the digest
// covers, those that its check has read or traced, and the variables that any of them mention. The run
// is held to all others as it reads them, so Pin also says what the plan's snapshot has to cover.
func (r *Run) Pin(in *planinput.Inputs) {
	s := r.scan(in.FileSums())
	found := map[string]bool{}
	for path := range s.files {
		found[path] = s.read[path] != "password" && !planinput.IsByproduct(path) && !IsInventoryFile(path)
	}
	for path := range r.Reads.trees.Range {
		tree := r.newScan(in.FileSums())
		tree.add("", path.(string))
		for path := range tree.files {
			found[path] = found[path] || !planinput.IsByproduct(path)
			s.direct[path] = true
		}
	}
	for _, read := range []*sync.Map{&r.Reads.files, &r.Reads.lookedUp} {
		for path := range read.Range {
			if info, err := os.Stat(path.(string)); err == nil && info.Mode().IsRegular() {
				found[path.(string)] = true
			}
		}
	}
	var files []string
	m := NewMentions()
	add := func(path string) {
		files = append(files, path)
		m.AddText(r.textOf(path))
	}
	for path, counts := range found {
		if counts {
			add(path)
		}
	}
	for _, p := range r.Plays {
		m.AddNodes(slices.Concat(p.Params, p.Nodes)...)
		if p.FromGo != nil {
			for name, sum := range p.FromGo {
				in.Add(name, sum)
			}
		} else if p.Tree.Hosts == nil { // a Go recipe has chosen the hosts and the parameters
			in.Add("the parameter list of a role", Fingerprint(value.Node{Kind: value.List, Items: p.Params}))
		}
	}
	if m.words["group_by"] || m.words["add_host"] { // a host may get variables that it does not have yet
		for path := range s.files {
			if IsInventoryFile(path) {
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
	in.AddFlow(r.FirstStage, graph)
	in.IdleNames = append(in.IdleNames, flow.IdleNames()...)
	for title := range r.Reads.delegated.Range {
		in.Delegated = append(in.Delegated, title.(string))
	}
	r.extend(&in.Extent, s, files)
	r.deferInventory(in)
	for _, path := range files {
		in.Unless(r.isIdleFile(flow, path, s)).AddFile(pinnedName(path, s.top), path)
	}
	r.pinInventory(in, m, flow)
	r.pinSettings(in)
	in.JobTokens = r.Reader.JobTokens
	for pair := range r.Reads.env.Range {
		name := pair.([2]string)[0]
		text := pair.([2]string)[1]
		if !r.Reader.IsSecretEnv(name) {
			in.Unless(flow.IdleEnv(name)).Add(planinput.Env+name, in.Planned.PlannedEnv(name, text))
		} else if !flow.IdleEnv(name) {
			in.SecretEnv = append(in.SecretEnv, name)
		}
	}
	for pair := range r.Reads.answers.Range {
		name := pair.([2]string)[0]
		text := pair.([2]string)[1]
		in.Unless(flow.IdleVariable(name)).Add("the answer for "+name, text)
	}
}

// IsInventoryFile reports whether a path is in group_vars or host_vars.
func IsInventoryFile(path string) bool {
	return strings.Contains(path, "/group_vars/") || strings.Contains(path, "/host_vars/")
}

// pinnedName names a file without the place of the checkout, or that of installed roles.
func pinnedName(path, top string) string {
	for _, dir := range []string{top, paths.Real(top)} {
		if rest, ok := subpath.Cut(path, dir); ok {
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

// Texts yields the path and the content of each file of the run, ordered by path. The content is empty
// if the file cannot be a playbook or a template.
func (r *Run) Texts(yield func(path, text string) bool) {
	for _, path := range slices.Sorted(maps.Keys(r.scan(map[string]string{}).files)) {
		if !yield(path, r.textOf(path)) {
			return
		}
	}
}

// textOf returns the content of a file, unless it cannot be a playbook or a template.
func (r *Run) textOf(path string) string {
	if info, err := os.Stat(path); err != nil || info.Size() > project.MaxFileSize {
		return ""
	}
	content, _, _ := r.Vars.Inspect(path) // no task can use what cannot be read
	if bytes.IndexByte(content, 0) >= 0 {
		return ""
	}
	return string(content)
}

// pinInventory adds the variables and groups that the run may read. A value may mention more of them.
func (r *Run) pinInventory(in *planinput.Inputs, m *Mentions, flow *dataflow.Graph) {
	all := r.roster()
	local, _ := all.Host(r.Localhost.Name)
	hosts := append(slices.Clip(r.Inventory.Hosts()), *local)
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
				m.AddNodes(slices.Collect(maps.Values(byHost))...)
			}
		}
	}
	selected := r.Build.Selects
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
			in.Unless(idle).Add(fmt.Sprint("group ", group), stable.Quote(members))
		}
	}
}

// pinSettings adds those of ansible.cfg that change what a task does, and that no flag of apply overrides.
func (r *Run) pinSettings(in *planinput.Inputs) {
	_, config := r.roster().Config()
	private := r.Settings.PrivateRoleVars != nil && *r.Settings.PrivateRoleVars
	for name, on := range map[string]bool{"hash_behaviour": config.Merge, "jinja2_native": config.Native, "private_role_vars": private} {
		if on {
			in.Add("setting "+name, "")
		}
	}
	if r.Settings.Managed != "" {
		in.Add("setting ansible_managed", r.Settings.Managed)
	}
}
