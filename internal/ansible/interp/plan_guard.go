package interp

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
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

// isPortable reports whether the run is for a plan that does not depend on where it was made.
func (r *Run) isPortable() bool { return r.options.ForPlan && !r.book.Applied().Earlier }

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
		for _, name := range inputs.PluginDirs() {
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
	for _, path := range slices.Sorted(slices.Values(files.Paths)) {
		if !inputs.IsInventoryFile(path) {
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
