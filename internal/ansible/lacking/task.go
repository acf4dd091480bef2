package lacking

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// Call is a task on a host.
type Call struct {
	Task   *project.Task
	Search []string // the directories in which it finds files, nearest first; the last is the playbook's

	Connects  bool // it runs a module on a host
	OverSSH   bool
	UsesSudo  bool
	Program   bool // it starts a program of the user's, or a module of Ansible's
	Relative  bool // it has a relative path on the host
	Condition []value.Node
}

// Declare notes what a task of the playbook may define. It must precede the run.
func (g *Guard) Declare(t *project.Task) {
	if g == nil || t.Module != "set_fact" || !hasArgument(t, "cacheable") {
		return
	}
	for _, args := range t.Args {
		for _, e := range args.Pairs {
			g.cacheable[e.Key] = true
		}
	}
}

// Call judges a task that runs.
func (g *Guard) Call(c Call) error {
	if g == nil {
		return nil
	}
	t := c.Task
	for _, rule := range []struct {
		effect  ansiblecfg.Effect
		applies bool
	}{
		{ansiblecfg.OnSSH, c.Connects && c.OverSSH},
		{ansiblecfg.OnPrograms, c.Connects && c.Program},
		{ansiblecfg.OnSudo, c.Connects && c.UsesSudo && (c.Relative || c.Program && !hasArgument(t, "chdir"))},
		{ansiblecfg.OnPolling, c.Connects && t.Async != nil && t.Poll == nil},
		{ansiblecfg.OnModules, slices.Contains(g.rejected, t.Module)},
		{ansiblecfg.OnEmbedded, slices.ContainsFunc(slices.Concat(c.Condition, t.ChangedWhen, t.FailedWhen, t.Until), embedsTemplate)},
		{ansiblecfg.OnVarsRoot, g.hasOtherVarsRoot(c.Search)},
	} {
		if err := g.refuse(rule.effect, "the task at %s", t.Place); err != nil && rule.applies {
			return err
		}
	}
	return nil
}

func hasArgument(t *project.Task, name string) bool {
	return slices.ContainsFunc(t.Args, func(args value.Node) bool {
		_, has := args.Get(name)
		return has
	})
}

// embedsTemplate reports whether a condition has a template within it, and is not one as a whole.
func embedsTemplate(condition value.Node) bool {
	at := templateStart().FindAllStringIndex(condition.Text, -1)
	return len(at) > 0 && at[len(at)-1][0] > 0
}

// hasOtherVarsRoot reports whether playbook_vars_root gives a task other group_vars or host_vars.
func (g *Guard) hasOtherVarsRoot(search []string) bool {
	s, ok := g.settings[ansiblecfg.OnVarsRoot]
	if !ok || len(search) == 0 {
		return false
	}
	top := paths.Abs(search[len(search)-1])
	if s.Value.Text == "all" {
		return slices.ContainsFunc(search, func(dir string) bool { return paths.Abs(dir) != top && len(varsDirs(dir)) > 0 })
	}
	return paths.Abs(search[0]) != top && len(varsDirs(search[0], top)) > 0
}

// varsDirs returns the group_vars and host_vars that exist in some directories.
func varsDirs(bases ...string) (dirs []string) {
	for _, base := range bases {
		for _, name := range []string{"group_vars", "host_vars"} {
			if dir := paths.FirstDir([]string{filepath.Join(base, name)}); dir != "" {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// rejectedModules reads the file of plugin_filters_cfg. Ansible, too, skips one that is missing or invalid.
func rejectedModules(s ansiblecfg.Lacking) (names []string) {
	path := s.Path()
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > project.MaxFileSize {
		return nil
	}
	content, _ := os.ReadFile(path)
	root, _ := value.ParseYAML(content, value.Place{File: path})
	for _, e := range root.Pairs {
		for _, item := range e.Value.Items {
			if e.Key == "module_rejectlist" || e.Key == "module_blacklist" {
				names = append(names, project.ShortName(item.Text))
			}
		}
	}
	return names
}
