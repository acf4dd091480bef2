// Package varsplugins finds Ansible's vars plugins without starting Python, and runs them in the bridge's.
// The inventory asks them for each host and its groups, and ranks their answers.
package varsplugins

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Dir is the directory of vars plugins beside a playbook or in a role.
const Dir = "vars_plugins"

// Plugin is one that Ansible would run, other than its own host_group_vars.
type Plugin struct {
	Name string // with its collection, if it is in one
	File string // empty if only a setting names it
}

// String names the plugin for a message.
func (p Plugin) String() string {
	if p.File == "" {
		return "the vars plugin " + p.Name
	}
	return Shown(p.File) + ": the vars plugin " + p.Name
}

// Key returns the name by which ignore_settings lists the plugin.
func (p Plugin) Key() string { return Dir + "/" + p.Name }

// IsIgnored reports whether ignore_settings lists the plugin.
func (p Plugin) IsIgnored(s *ansiblecfg.Playbook) bool { return s.Ignores(Dir) || s.Ignores(p.Key()) }

// Shown returns a path within the working directory as a relative one.
func Shown(path string) string { return strings.TrimPrefix(path, paths.Abs(".")+"/") }

// Configured returns the plugins on the search path, and the others that vars_plugins_enabled names.
func Configured(s *ansiblecfg.Playbook) (found []Plugin) {
	for _, dir := range searchPath(s) {
		if paths.FirstDir([]string{dir}) == "" {
			continue
		}
		below, _ := filepath.Glob(filepath.Join(dir, "*"))
		deeper, _ := filepath.Glob(filepath.Join(dir, "*", "*"))
		for _, dir := range slices.Concat(below, deeper, []string{dir}) {
			found = append(found, In(dir, s)...)
		}
	}
	for _, name := range s.EnabledVarsPlugins() {
		isFound := slices.ContainsFunc(found, func(p Plugin) bool { return p.Name == name })
		if !isFound && !ansiblecfg.IsHostGroupVars(name) {
			found = append(found, Plugin{Name: name})
		}
	}
	return found
}

func searchPath(s *ansiblecfg.Playbook) []string {
	dirs := s.SearchPaths()[Dir]
	if len(dirs) == 0 {
		return ansiblecfg.SharedDirs("plugins", "vars")
	}
	return dirs
}

// In returns the plugins in a directory. In doubt, it takes a file for one, and leaves the rest to Python.
func In(dir string, s *ansiblecfg.Playbook) (found []Plugin) {
	entries, _ := os.ReadDir(dir) // most do not exist
	for _, e := range entries {
		name, isPython := strings.CutSuffix(e.Name(), ".py")
		if !isPython || name == "__init__" {
			continue
		}
		p := Plugin{Name: name, File: filepath.Join(dir, e.Name())}
		source, err := os.ReadFile(p.File)
		enabled := slices.Contains(s.EnabledVarsPlugins(), name)
		if err != nil || enabled || isAutomatic(string(source)) {
			found = append(found, p)
		}
	}
	return found
}

var requiresEnabled = lazyregexp.New(`(?m)^[ \t]+REQUIRES_ENABLED\b[^=\n]*=[ \t]*(\w*)`)

// isAutomatic reports whether a file may hold a plugin that runs without being enabled.
func isAutomatic(source string) bool {
	if !strings.Contains(source, "VarsModule") && !strings.Contains(source, "import *") {
		return false
	}
	assignments := requiresEnabled().FindAllStringSubmatch(source, -1)
	return len(assignments) == 0 || slices.ContainsFunc(assignments, func(match []string) bool { return match[1] != "True" })
}
