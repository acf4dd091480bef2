package inputs

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/inventory"
)

// extend makes the snapshot of a plan cover the run's project, and all that its check has come across.
func (r *Run) extend(e *planinput.Extent, s *scan, found []string) {
	e.Paths = append(e.Paths, found...)
	for path := range s.files {
		if s.read[path] == "password" || IsInventoryFile(path) {
			e.Sensitive = append(e.Sensitive, path)
		} else {
			e.Paths = append(e.Paths, path)
		}
	}
	for path := range r.Reads.trees.Range {
		e.Trees = append(e.Trees, path.(string))
	}
	for _, p := range r.Plays {
		e.Roots = append(e.Roots, paths.Abs(p.Tree.Dir))
		e.Tops = append(e.Tops, paths.Abs(p.Tree.Dir))
	}
	e.Roots = append(e.Roots, r.RoleRoots()...)
	if r.WorkDir != "/" && subpath.Below(s.top, r.WorkDir) { // the playbook is in a subdirectory
		e.Roots = append(e.Roots, r.WorkDir)
		e.Tops = append(e.Tops, r.WorkDir)
	}
	e.Tops = slices.Compact(slices.Sorted(slices.Values(e.Tops)))
	e.IsClutter = checkout.IsClutter
	r.Reader.Log.NoteState(r.Settings.FactCache.Dir)
	for _, h := range append(slices.Clip(r.Inventory.Hosts()), r.Localhost) {
		r.Reader.Log.NoteConnection(h.Connection)
	}
	r.Reader.Log.AddTo(e)
}

// deferInventory adds all variables and groups, to be compared when the run reads them.
func (r *Run) deferInventory(in *planinput.Inputs) {
	all := r.roster()
	local, _ := all.Host(r.Localhost.Name)
	selected := r.Build.Selects
	hosts := map[string][]inventory.Host{} // by what ends the names of their inputs
	for _, h := range append(slices.Clip(r.Inventory.Hosts()), *local) {
		if selected(h.Name) {
			hosts[""] = append(hosts[""], h)
		} else {
			hosts[planinput.OfOthers] = append(hosts[planinput.OfOthers], h)
		}
	}
	for suffix, some := range hosts {
		for name, byHost := range planinput.VariablesOf(all, some) {
			in.Deferred().AddVariable(name+suffix, byHost)
		}
		for name, byHost := range planinput.LoginsOf(all, some) {
			in.Logins().AddVariable(name+suffix, byHost)
		}
	}
	for _, group := range all.Groups() {
		members, _ := all.Members(fmt.Sprint(group))
		in.Deferred().Add(planinput.Groups, fmt.Sprintf("%s %s", stable.Quote(group), stable.Quote(members)))
	}
	r.pinAnswers(in)
}

// pinAnswers adds what plugins have given to the hosts that the run has added or regrouped.
func (r *Run) pinAnswers(in *planinput.Inputs) {
	for _, host := range append(r.Vars.HostNames(), r.Localhost.Name) {
		h := r.Vars.Host(fmt.Sprint(host))
		for name := range h.Vars {
			if n := r.Vars.Plugins().Answer(&h, name); n != nil {
				in.AddAnswer(name, h.Name, *n)
			}
		}
	}
}
