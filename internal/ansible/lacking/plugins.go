package lacking

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Plugins judges the plugins that Ansible would load and hrun does not run. Its methods return an
// error for one that may change the result, unless ignore_settings lists it, and warn of the others.
type Plugins struct {
	Index    *plugins.Index
	Settings *ansiblecfg.Playbook
	Warn     func(labeled string)
}

// Start judges the plugins that affect a whole run, given the sources of its inventory.
func (g Plugins) Start(sources []string) error {
	cache := g.replacement(plugins.Cache, g.Settings.Plugins.Cache())
	return errors.Join(cache, g.inventories(sources))
}

// inventories judges the plugins that Ansible would offer each inventory to. Its plugin ini takes
// all that are left, and hrun runs a plugin that an inventory names.
func (g Plugins) inventories(sources []string) (refused error) {
	if len(sources) == 0 {
		return nil
	}
	for _, name := range g.Settings.Plugins.Inventories() {
		p, own := g.own(plugins.Inventory, name)
		if own && !slices.ContainsFunc(sources, func(source string) bool { return configures(source, p.Name) }) {
			refused = errors.Join(refused, g.refuse(p, "it may read the inventory, which does not name it with the key plugin"))
		}
		if project.ShortName(name) == "ini" {
			break
		}
	}
	return refused
}

// configures reports whether a YAML file, at or below a path, names an inventory plugin.
func configures(source, plugin string) (found bool) {
	names := regexp.MustCompile(`\bplugin["']?\s*:\s*["']?(ansible\.legacy\.)?` + regexp.QuoteMeta(plugin) + `\b`)
	_ = filepath.WalkDir(paths.Real(source), func(path string, entry fs.DirEntry, err error) error {
		isYAML := slices.Contains([]string{".yml", ".yaml", ".json"}, filepath.Ext(path))
		if err == nil && isYAML && !found {
			content, _ := os.ReadFile(path) // the inventory has reported any error
			found = names.Match(content)
		}
		return nil
	})
	return found
}

// Strategy judges the strategy of a play.
func (g Plugins) Strategy(name string) error { return g.replacement(plugins.Strategy, name) }

// AffectLogins reports whether [Plugins.Login] can find anything, which is rare.
func (g Plugins) AffectLogins() bool {
	return g.Index.HasOwn(plugins.Connection) || g.Index.HasOwn(plugins.Become) || g.Index.HasOwn(plugins.Shell)
}

// Login judges how a task reaches a host. The become method is empty if it uses none.
func (g Plugins) Login(connection, becomeMethod string) error {
	return errors.Join(
		g.replacement(plugins.Connection, connection),
		g.replacement(plugins.Become, becomeMethod),
		g.replacement(plugins.Shell, "sh"),
	)
}

// replacement judges a plugin of the project's that has the name of one that hrun implements.
func (g Plugins) replacement(k plugins.Kind, name string) error {
	p, own := g.own(k, name)
	if !own {
		return nil
	}
	return g.refuse(p, "it replaces the builtin one")
}

// own returns the plugin of a name, if that is in no collection.
func (g Plugins) own(k plugins.Kind, name string) (plugins.Plugin, bool) {
	if g.Index.Own(k, name) == "" {
		return plugins.Plugin{}, false
	}
	return g.Index.Named(k, name)
}

func (g Plugins) refuse(p plugins.Plugin, why string) error {
	key := p.Kind.Dir() + "/" + p.Name
	if g.Settings.Ignores(key) || g.Settings.Ignores(p.Kind.Dir()) {
		g.warn(p)
		return nil
	}
	return fmt.Errorf("%s: the %s plugin %s is not supported: Ansible would load it, and %s; to run without it, add %s to HRUN_IGNORE_SETTINGS",
		shown(p.File), p.Kind, p.Name, why, key)
}

func (g Plugins) warn(p plugins.Plugin) { g.warnBecause(p, "hrun does not run it") }

func (g Plugins) warnBecause(p plugins.Plugin, why string) {
	g.Warn(warning.IgnoredPlugin.Labelf("%s: the %s plugin %s has no effect: %s", shown(p.File), p.Kind, p.Name, why))
}

// shown returns a path within the working directory as a relative one.
func shown(path string) string { return strings.TrimPrefix(path, paths.Abs(".")+"/") }
