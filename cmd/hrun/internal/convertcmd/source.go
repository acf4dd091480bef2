package convertcmd

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/internal/value"
)

// source is the role or the playbook to convert.
type source struct {
	name   string // by which a play or a run finds it
	dir    string // of a role, absolute; empty for a playbook
	site   string // a playbook that calls the role; may be empty
	loader *project.Loader
}

// findSource looks for a role as a playbook in the working directory would. The loader cannot
// decrypt, so that no secret ends up in Go source.
func findSource(in *invocation.Invocation, settings ansiblecfg.Playbook, name string) (source, error) {
	s := source{name: name, loader: project.NewLoader(project.Options{
		RolesPath: settings.RolesPath, CollectionsPath: settings.CollectionsPath, Defaults: settings.Keywords, Warn: in.Warn,
	})}
	if catalog.IsPlaybookFile(name) {
		return s, nil
	}
	if catalog.IsPath(name) { // which a playbook would first look for in roles/
		s.name = paths.Abs(name)
	}
	var err error
	s.dir, err = s.loader.RoleDir(s.name)
	if err == nil {
		return s, nil
	}
	if in.Config.Catalog.IsPlaybook(name) { // of a collection
		if _, missing := s.loader.Playbook(name); missing == nil {
			return s, nil
		}
	}
	return s, &cmderr.StatusError{Status: 5, Err: err}
}

func (s source) kind() string {
	if s.dir == "" {
		return "playbook"
	}
	return "role"
}

// shown returns the source's path for messages.
func (s source) shown() string {
	if s.dir == "" {
		return s.name
	}
	return s.loader.Shown(s.dir)
}

func (s source) convert(name string) (port *convert.Package, err error) {
	o := convert.Options{Loader: s.loader, Package: name}
	if s.site != "" {
		o.ModuleDefaults, err = s.modulesWithDefaults()
		if err != nil {
			return nil, err
		}
	}
	if s.dir == "" {
		port, err = convert.Playbook(s.name, o)
	} else {
		port, err = convert.Role(s.dir, o)
	}
	if errors.Is(err, value.ErrNoVaultPassword) { // whose advice would not help
		err = errors.New(strings.ReplaceAll(err.Error(), value.ErrNoVaultPassword.Error(), encryptedSource))
	}
	return port, err
}

// modulesWithDefaults returns the modules that the site's playbook has module_defaults for, anywhere. If
// a run meets others, the port applies or refuses them.
func (s source) modulesWithDefaults() (modules []string, err error) {
	plays, err := s.loader.Playbook(s.site)
	if errors.Is(err, value.ErrNoVaultPassword) { // in a file that is not converted
		err = nil
	}
	var visit func(k project.Keywords, within ...[]*project.Task)
	visit = func(k project.Keywords, within ...[]*project.Task) {
		for _, defaults := range k.ModuleDefaults {
			for _, e := range defaults.Pairs {
				modules = append(modules, project.ShortName(e.Key))
			}
		}
		for _, t := range slices.Concat(within...) {
			b := cmp.Or(t.Block, &project.Block{})
			visit(t.Keywords, b.Tasks, b.Rescue, b.Always)
		}
	}
	for _, play := range plays {
		visit(play.Keywords, play.PreTasks, play.Roles, play.Tasks, play.PostTasks)
	}
	return modules, err
}

// siteMayCall reports whether the site's playbook names the role, or includes something that might.
func (s source) siteMayCall() bool {
	var mayCall func(t *project.Task) bool
	mayCall = func(t *project.Task) bool {
		b := cmp.Or(t.Block, &project.Block{})
		isRole := t.Role != nil && t.Role.Dir == s.dir
		return isRole || t.Module == "include_role" || t.Module == "include_tasks" || slices.ContainsFunc(slices.Concat(b.Tasks, b.Rescue, b.Always), mayCall)
	}
	plays, err := s.loader.Playbook(s.site) // the check reports it
	return err != nil || slices.ContainsFunc(plays, func(p *project.Play) bool {
		return slices.ContainsFunc(slices.Concat(p.PreTasks, p.Roles, p.Tasks, p.PostTasks), mayCall)
	})
}

const encryptedSource = "it is encrypted with ansible-vault, and the converter never decrypts, so that no secret ends up in Go source; " +
	"encrypt only the secret values (hrun vault encrypt_string), or move the variables to group_vars"

// keepsApart refuses a directory in which the port could overwrite its source, or become a part
// of it. Real is that directory without symbolic links.
func (s source) keepsApart(dir, real string) error {
	own := []string{s.dir}
	if s.dir == "" {
		own = []string{s.name}
		plays, _ := s.loader.Playbook(s.name) // the conversion reports its faults
		for _, play := range plays {
			for _, role := range play.Public {
				own = append(own, role.Dir)
			}
		}
	}
	for _, path := range own {
		if source := resolved(path); subpath.Within(real, source) || subpath.Within(source, real) {
			return cmderr.Usagef("-o %s overlaps with %s, which is being converted; choose another directory", dir, s.loader.Shown(path))
		}
	}
	return nil
}

// resolved returns an absolute path without symbolic links, even if its end does not exist. As for the
// kernel, ".." leads to the parent of a link's target, so the path is not cleaned beforehand.
func resolved(path string) string {
	at := "/"
	if !filepath.IsAbs(path) {
		at = paths.Real(".")
	}
	for name := range strings.SplitSeq(path, "/") {
		at = paths.Real(filepath.Join(at, name))
	}
	return at
}

// completeSource offers the roles in roles/, and otherwise files.
func completeSource(_ *cobra.Command, args []string, typed string) (names []string, _ cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	for _, name := range entries("roles") {
		if isRole(filepath.Join("roles", name)) && strings.HasPrefix(name, typed) {
			names = append(names, name)
		}
	}
	return names, cobra.ShellCompDirectiveDefault
}

// isRole reports whether a directory has the tasks of an Ansible role.
func isRole(dir string) bool {
	main := filepath.Join(dir, "tasks", "main")
	return paths.FirstExisting([]string{main + ".yml", main + ".yaml"}) != ""
}

// entries returns the names in a directory, or none if it cannot be read.
func entries(dir string) (names []string) {
	all, _ := os.ReadDir(dir)
	for _, e := range all {
		names = append(names, e.Name())
	}
	return names
}
