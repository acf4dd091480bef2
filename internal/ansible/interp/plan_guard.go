package interp

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// This file connects the interpreter with package controlnode. Views read through that; what the loader
// or Ansible's plugins read is admitted here.

// newReader returns what a run reads the control node through. The book may be nil.
func newReader(o Options, book *planinput.Book) controlnode.Reader {
	r := controlnode.Reader{Guard: book.Applied().Guard, By: planinput.Reader{Source: o.FirstStage}}
	if o.ForPlan && r.Guard == nil {
		r.Log = &controlnode.Log{Since: time.Now()}
	}
	if o.ForPlan {
		r.JobTokens = book.Applied().JobTokens(o.Settings.JobTokens)
	}
	return r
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

// isPortable reports whether the run is for a plan that does not depend on where it was made.
func (r *Run) isPortable() bool { return r.options.ForPlan && !r.book.Applied().Earlier }

// extend makes the snapshot of a plan cover the run's project, and all that its check has come across.
func (r *Run) extend(e *planinput.Extent, s *scan, found []string) {
	e.Paths = append(e.Paths, found...)
	for path := range s.files {
		if s.read[path] == "password" || isInventoryFile(path) {
			e.Sensitive = append(e.Sensitive, path)
		} else {
			e.Paths = append(e.Paths, path)
		}
	}
	for path := range r.reads.trees.Range {
		e.Trees = append(e.Trees, path.(string))
	}
	for _, p := range r.plays {
		e.Roots = append(e.Roots, paths.Abs(p.tree.Dir))
		e.Tops = append(e.Tops, paths.Abs(p.tree.Dir))
	}
	e.Roots = append(e.Roots, r.Loader.RoleRoots()...)
	if r.workDir != "/" && strings.HasPrefix(s.top, r.workDir+"/") { // the playbook is in a subdirectory
		e.Roots = append(e.Roots, r.workDir)
		e.Tops = append(e.Tops, r.workDir)
	}
	e.Tops = slices.Compact(slices.Sorted(slices.Values(e.Tops)))
	e.IsClutter = checkout.IsClutter
	r.reader.Log.NoteState(r.options.Settings.FactCache.Dir)
	for _, h := range append(slices.Clip(r.options.Inventory.Hosts()), r.options.Localhost) {
		r.noteState(h.Connection)
	}
	r.reader.Log.AddTo(e)
}

// noteState tells a plan what hrun writes on the control node for a connection.
func (r *Run) noteState(c inventory.Connection) {
	if c.Kind == inventory.Local {
		r.reader.Log.NoteState(c.State)
	} else if len(c.KnownHosts) > 0 {
		r.reader.Log.NoteState(c.KnownHosts[0])
	}
}

// deferInventory adds all variables and groups, to be compared when the run reads them.
func (r *Run) deferInventory(in *planinput.Inputs) {
	o := r.options
	all := roster.Unwrap(o.Inventory.Roster(o.Localhost))
	local, _ := all.Host(o.Localhost.Name)
	selected := program.BuildOf(o.Context).Selects
	hosts := map[string][]inventory.Host{} // by what ends the names of their inputs
	for _, h := range append(slices.Clip(o.Inventory.Hosts()), *local) {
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
		in.Deferred().Add(planinput.Groups, fmt.Sprintf("%q %q", group, members))
	}
	r.pinAnswers(in)
}

// admitIncluded must pass before the run uses what the loader has read for an include.
func admitIncluded(from controlnode.Reader, included *project.Included) error {
	if !from.IsGuarded() { // a plan has all files that loaders have read
		return nil
	}
	for _, path := range included.Tried {
		if err := from.Admit(path, planinput.Search); err != nil {
			return err
		}
	}
	for _, path := range included.Read {
		if err := admitSource(from, path); err != nil {
			return err
		}
	}
	for _, t := range included.Tasks {
		if t.Role == nil {
			continue
		}
		for _, name := range pluginDirs() {
			if err := from.AdmitTree(filepath.Join(t.Role.Dir, name), planinput.Content); err != nil {
				return err
			}
		}
	}
	return nil
}

// admitSource admits a YAML file, or the listing of a directory of them.
func admitSource(from controlnode.Reader, path string) error {
	if info, err := from.Stat(path); err != nil || !info.IsDir() {
		return from.AdmitText(path, false)
	}
	_, err := from.ReadDir(path)
	return err
}

// admitInventoryFiles precedes a task that may give hosts the variables of other groups.
func admitInventoryFiles(r *Run, from controlnode.Reader) error {
	if !from.IsGuarded() {
		return nil
	}
	files, _ := r.files() // what cannot be read gives no variables
	for _, path := range slices.Sorted(slices.Values(files.paths)) {
		if !isInventoryFile(path) {
			continue
		}
		if err := from.AdmitText(path, false); err != nil {
			return err
		}
	}
	return nil
}

// admitBridgedSource admits what an action plugin is likely to read by itself: the file of the project
// that the argument src names.
func admitBridgedSource(view *vars.View, given *jinja.Dict) error {
	name, from := textAt(given, "src"), view.ControlNode()
	remote, _ := given.Lookup("remote_src")
	if isRemote, _ := jinja.Truth(remote); !from.IsGuarded() || name == "" || filepath.IsAbs(name) || isRemote {
		return nil
	}
	for _, kind := range []string{"files", "templates"} {
		path, err := view.Find(kind, name)
		if err == nil {
			err = from.AdmitTree(path, planinput.Content)
		}
		if controlnode.IsRefusal(err) {
			return err
		}
	}
	return nil
}

// refusedInput ends the play for a host that has come to an input which the run may not use, although the
// playbook may have ignored that error. It returns nil for any other host.
func refusedInput(c *call, failed error) *outcome {
	refusal := c.run.reader.Guard.Refusal(c.host)
	if refusal == nil || c.ahead != nil || isFatal(failed) {
		return nil
	}
	return &outcome{fatal: c.driver.Report(program.Verdict{
		ID: c.id, Title: c.title(), Site: c.site(), Handler: c.scope.handler, Hidden: c.hasNoLog(), Place: c.task.Place.String(), Err: refusal,
	})}
}

// wasPlannedAsBridged reports whether an earlier version has planned the call for ansible-core, as it did
// with a [module.Param.Fallback]. Only the same means give the same digest.
func (n *nativeCall) wasPlannedAsBridged(args *module.Args) bool {
	applied := n.call.run.book.Applied()
	fallsBack := func(p module.Param) bool { return p.Fallback && args.Bool(p.Name, false) }
	if !applied.Earlier || n.call.driver == nil || !slices.ContainsFunc(n.module.Params, fallsBack) {
		return false
	}
	b := n.bridged()
	if b.available() != nil {
		return false
	}
	t, err := b.task(n.checking)
	return err == nil && applied.HasDigest(b.digest(t))
}

// onControlNode is a task in the playbook's directory. A plan's digest has only the task itself, as it has
// for a host with another kind of connection.
type onControlNode struct {
	inDirectory `definition:"-"`
	Original    tasks.Task `definition:"instead"`
}
