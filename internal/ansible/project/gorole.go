package project

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// The modules of the tasks that stand for all tasks of a Go role, and for all its handlers. Only
// the role's code can tell what those are.
const (
	GoRole     = "Go role"
	GoHandlers = "Go handlers"
)

// IsGoRole reports whether a role's directory has a Go package in place of tasks/main.yml.
func IsGoRole(dir string) bool {
	return mainTasks(dir) == "" && len(GoFiles(dir)) > 0
}

// mainTasks returns the path of a role's tasks/main.yml, or "".
func mainTasks(dir string) string {
	for _, path := range variants(filepath.Join(dir, "tasks", "main")) {
		if kindOf(path) == plainFile {
			return path
		}
	}
	return ""
}

// IgnoredGo says which Go files of a role do not run, as after half a swap with its port, or returns "".
func (l *Loader) IgnoredGo(dir string) string {
	if IsGoRole(dir) {
		return ""
	}
	if names := GoFiles(dir); len(names) > 0 {
		return fmt.Sprintf("the role in %s runs as YAML, and its Go files (%s) are ignored; to run those instead, remove %s",
			l.Shown(dir), strings.Join(names, ", "), l.Shown(mainTasks(dir)))
	}
	if inner := filepath.Join(dir, filepath.Base(dir)); IsGoRole(inner) { // where mv puts a port if the role is still there
		return fmt.Sprintf("the role in %s runs as YAML, and the Go package in %s is ignored; to run that instead, put it in the role's place",
			l.Shown(dir), l.Shown(inner))
	}
	return ""
}

// IsOwnGoRole is like [IsGoRole] for a role that no play has asked for. Its code runs once it is compiled in,
// so it must not be what another user has left in a directory such as /tmp.
func IsOwnGoRole(dir string) bool {
	return IsGoRole(dir) && !fileowner.PlantedOnWay(dir) &&
		!slices.ContainsFunc(GoFiles(dir), func(name string) bool { return fileowner.Planted(filepath.Join(dir, name)) })
}

// GoFiles returns the names of the Go files in a directory, without the tests.
func GoFiles(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // what cannot be listed cannot be compiled
	for _, e := range entries {
		if name := e.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && name[0] != '.' && name[0] != '_' {
			names = append(names, name)
		}
	}
	return names
}

// GoRolesNear returns the real paths of the Go roles that the playbooks in some directories can name
// without a path. It leaves out the collections that came with Python packages.
func (l *Loader) GoRolesNear(playDirs []string) (dirs []string) {
	parents, collections := slices.Clone(l.o.RolesPath), slices.Clone(l.o.CollectionsPath)
	for _, dir := range playDirs {
		parents, collections = append(parents, filepath.Join(dir, "roles")), append(collections, filepath.Join(dir, "collections"))
		if root, _ := collectionOf(dir); root != "" {
			collections = append(collections, root)
		}
	}
	for _, root := range collections {
		root = absolute(root, "")
		if filepath.Base(root) != collectionsDir {
			root = filepath.Join(root, collectionsDir)
		}
		for _, namespace := range children(root) {
			for _, collection := range children(namespace) {
				parents = append(parents, filepath.Join(collection, "roles"))
			}
		}
	}
	for _, parent := range parents {
		for _, dir := range children(absolute(parent, "")) {
			if IsOwnGoRole(dir) {
				dirs = append(dirs, paths.Real(dir))
			}
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

func children(dir string) (all []string) {
	entries, _ := os.ReadDir(dir) // most of these directories do not exist
	for _, e := range entries {
		if !e.Type().IsRegular() && e.Name()[0] != '.' {
			all = append(all, filepath.Join(dir, e.Name()))
		}
	}
	return all
}

// goOptions refuses the options that choose other files than main.yml, and returns the others. The role's
// code cannot tell that they were given.
func (ld *load) goOptions(r *Role, o RoleOptions, at value.Place) RoleOptions {
	for _, option := range [][2]string{{"tasks_from", o.TasksFrom}, {"handlers_from", o.HandlersFrom}, {"defaults_from", o.DefaultsFrom}, {"vars_from", o.VarsFrom}} {
		if name := option[1]; name != "" && stem(name) != "main" {
			ld.fail(at, "the role %s is written in Go, so it cannot take %s; choose its work with a variable instead", r.Name, option[0])
		}
	}
	return RoleOptions{NoDuplicates: o.NoDuplicates, NoValidation: o.NoValidation}
}

// standIn returns a task whose module is [GoRole] or [GoHandlers].
func (ld *load) standIn(r *Role, module string) *Task {
	t := &Task{Action: module, Module: module}
	t.Place = value.Place{File: ld.Shown(r.Dir) + string(filepath.Separator)}
	if module == GoHandlers { // each host has its own, which inherit the keyword
		t.RunOnce = &value.Node{Kind: value.Boolean, Text: "false"}
	}
	return t
}
