package invocation

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/compile"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Go roles are compiled in two ways. Those in the usual directories are found before anything is read or
// asked for, and also serve includes with a template. Any other shows once the playbook is read, and is
// remembered, so that later runs do not start twice.

// goRolesNear returns the directories of the Go roles that the named playbooks and recipes may use.
func (in *Invocation) goRolesNear(ctx context.Context, names []string, config string) []string {
	var dirs []string
	for _, name := range names {
		if in.Config.Catalog.IsPlaybook(name) {
			dirs = append(dirs, project.NewLoader(project.Options{}).Dirs(name)...)
		} else if catalog.IsPath(name) && usesPlaybooks(name) {
			dirs = append(dirs, paths.Abs("."), paths.Abs(name))
		}
	}
	remembered := slices.DeleteFunc(compile.RememberedRoles(realPaths(names)), func(dir string) bool { return !project.IsOwnGoRole(dir) })
	if dirs == nil {
		return remembered
	}
	var o project.Options
	if read, _ := (ansiblecfg.Reader{Context: ctx, Getenv: in.Config.Getenv}).Read(config); read != nil { // the run reports its errors
		o.RolesPath, o.CollectionsPath = read.Defaults.Playbook.RolesPath, read.Defaults.Playbook.CollectionsPath
	}
	all := slices.Compact(slices.Sorted(slices.Values(append(project.NewLoader(o).GoRolesNear(dirs), remembered...))))
	return slices.DeleteFunc(all, func(dir string) bool { return !compile.IsRole(dir) })
}

func realPaths(names []string) (all []string) {
	for _, name := range names {
		all = append(all, paths.Real(name))
	}
	return all
}

// usesPlaybooks reports whether the recipe in a directory imports package playbook.
func usesPlaybooks(dir string) bool {
	return slices.ContainsFunc(project.GoFiles(dir), func(name string) bool {
		text, _ := os.ReadFile(filepath.Join(dir, name)) // go reports it
		return bytes.Contains(text, []byte(gotool.Hrun+`/recipes/playbook"`))
	})
}

// SwitchForRole replaces the process with one that has the role in a directory, if that is written in Go.
func (in *Invocation) SwitchForRole(ctx context.Context, dir string) error {
	if !in.Config.Catalog.Compile || !project.IsGoRole(dir) {
		return nil
	}
	return in.switchTo(ctx, nil, []string{dir})
}

// SwitchForRoles takes the result of reading playbooks. If that lacks Go roles, it replaces the process with
// one that has them. Otherwise it returns the result.
func (in *Invocation) SwitchForRoles(ctx context.Context, result error) error {
	c := in.Config.Catalog
	roles := missingRoles(result)
	failed, _ := errors.AsType[*compileError](in.unavailable)
	if result == nil && failed != nil {
		in.Warn("the run fails if it includes a Go role: " + failed.Error())
	}
	if len(roles) == 0 || !c.MayRecompile() {
		return result
	}
	var dirs []string
	for _, r := range c.Recipes {
		if r.Digest != "" {
			dirs = append(dirs, r.Dir)
		}
	}
	for _, r := range c.Roles {
		roles = append(roles, r.Dir)
	}
	slices.Sort(roles)
	roles = slices.Compact(roles)
	if failed != nil && slices.Equal(roles, failed.roles) {
		return failed
	}
	if in.named != nil {
		compile.RememberRoles(realPaths(in.named), roles)
	}
	return in.switchTo(ctx, dirs, roles)
}

func missingRoles(err error) (dirs []string) {
	switch e := err.(type) {
	case *interp.NotCompiledError:
		return []string{e.Dir}
	case interface{ WrappedErrors() []error }:
		return missingRoles(errors.Join(e.WrappedErrors()...))
	case interface{ Unwrap() []error }:
		for _, inner := range e.Unwrap() {
			dirs = append(dirs, missingRoles(inner)...)
		}
	case interface{ Unwrap() error }:
		return missingRoles(e.Unwrap())
	}
	return dirs
}

func shownPaths(all []string) (shown []string) {
	loader := project.NewLoader(project.Options{})
	for _, path := range all {
		shown = append(shown, loader.Shown(path))
	}
	return shown
}
