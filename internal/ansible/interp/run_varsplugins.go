package interp

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
)

// The inventory has run the vars plugins that are configured or beside the playbook. This file adds those of
// roles, which serve all hosts from the moment that Ansible would load the role.

// ActivateVarsPlugins runs the vars plugins of the playbooks and roles that have been loaded. Call it before
// anything follows their dynamic includes.
func (r *Run) ActivateVarsPlugins() error {
	plugins := r.vars.Plugins()
	err := plugins.Activate(r.bridge.Owners())
	r.options.Inventory = plugins.Inventory() // so that plans and digests have the values
	return err
}

// checkLateVarsPlugins returns an error if an include that the run may reach brings a plugin that cannot run, or
// if nothing brings one that is enabled.
func (r *Run) checkLateVarsPlugins(onWorkers bool) error {
	owners, _ := r.bridge.Owners()
	if !program.BuildOf(r.options.Context).SyntaxCheck {
		if err := varsplugins.RefuseAbsent(&r.options.Settings, owners, r.Loader.RoleRoots); err != nil {
			return err
		}
	}
	p, found, err := r.vars.Plugins().Pending(owners, nil)
	if !found || err != nil {
		return err
	}
	return r.refuseLate(p, onWorkers)
}

// refuseLate returns why a plugin cannot be added during the run, or nil.
func (r *Run) refuseLate(p varsplugins.Plugin, onWorkers bool) error {
	why := ""
	switch {
	case onWorkers:
		why = "workers could not agree on when it starts"
	case r.options.ForPlan || r.reader.IsGuarded():
		why = "a saved plan could not pin its values"
	default:
		return nil
	}
	return unmet.Errorf("%s comes with a role that is included during the run, so %s; use import_role, or move the plugin beside the playbook", p, why)
}

// includeVarsPlugins runs the vars plugins that come with an include.
func includeVarsPlugins(c *call, included *project.Included) error {
	dirs := roleDirs(nil, included.Tasks)
	if len(dirs) == 0 {
		return nil
	}
	p, found, err := c.run.vars.Plugins().Pending(dirs, nil)
	if !found {
		return nil
	}
	if c.ahead != nil && !c.run.vars.IsAnalyzed() {
		return fatalError{program.ErrEnough}
	}
	if err == nil {
		err = c.run.refuseLate(p, c.onWorker())
	}
	if err == nil {
		err = c.run.vars.Plugins().Activate(dirs, nil)
	}
	if err != nil {
		return invalidError{err}
	}
	return nil
}

// refuseWrittenVarsPlugins returns an error if a task in a Go recipe comes with a plugin. Dir is that of its role.
func (r *Run) refuseWrittenVarsPlugins(dir string, tasks []*project.Task) error {
	dirs := roleDirs([]string{dir}, tasks)
	p, found, _ := r.vars.Plugins().Pending(dirs, nil)
	has := func(dir string) bool { return filepath.Join(paths.Abs(dir), varsplugins.Dir) == filepath.Dir(p.File) }
	if !found || !slices.ContainsFunc(dirs, has) {
		return nil
	}
	return fmt.Errorf("%s would not serve the recipe's Go code; move it to vars_plugins in the working directory, or add %s to HRUN_IGNORE_SETTINGS", p, p.Key())
}

// roleDirs appends the directories of the roles in some tasks that can have plugins.
func roleDirs(dirs []string, tasks []*project.Task) []string {
	for _, t := range tasks {
		if t.Role != nil && t.Role.Collection == "" && !slices.Contains(dirs, t.Role.Dir) {
			dirs = append(dirs, t.Role.Dir)
		}
		if t.Block != nil {
			dirs = roleDirs(dirs, slices.Concat(t.Block.Tasks, t.Block.Rescue, t.Block.Always))
		}
	}
	return dirs
}
