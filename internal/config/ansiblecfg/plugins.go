package ansiblecfg

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/value"
)

// Plugins holds the settings that decide which plugins Ansible loads although no task names them.
// The zero value has Ansible's defaults.
type Plugins struct {
	paths                  map[string][]string // by the name of their directory in a role
	callbacks, inventories []string
	stdout, cache          string

	callbacksSource, stdoutSource source
	callbackTimeout               *time.Duration
}

// Callbacks returns the settings stdout_callback and callbacks_enabled.
func (p *Plugins) Callbacks() (stdout string, enabled []string) {
	return cmp.Or(p.stdout, "default"), p.callbacks
}

// Inventories returns the setting enable_plugins.
func (p *Plugins) Inventories() []string {
	if p.inventories == nil {
		return []string{"host_list", "script", "auto", "yaml", "ini", "toml"}
	}
	return p.inventories
}

// Cache returns the setting fact_caching.
func (p *Plugins) Cache() string { return cmp.Or(p.cache, "memory") }

// SearchPaths returns [Playbook.PluginPaths] with those of the kinds that hrun only looks for.
func (p *Playbook) SearchPaths() map[string][]string {
	all := map[string][]string{}
	maps.Copy(all, p.Plugins.paths)
	maps.Copy(all, p.PluginPaths)
	return all
}

// Ignores reports whether the setting ignore_settings lists a name.
func (p *Playbook) Ignores(name string) bool { return slices.Contains(p.waived, name) }

// discoveredKinds are the kinds of plugins that have a search path in [Plugins].
func discoveredKinds() []string {
	return []string{"become", "cache", "callback", "connection", "inventory", "strategy", "vars"}
}

func (p *Plugins) options() []option {
	list := func(n value.Node) ([]string, error) { return configList(n.Text), nil }
	text := func(n value.Node) (string, error) { return n.Text, nil }
	callbacks := callbacksEnabled()
	callbacks.set = store(&p.callbacks, list)
	stdout := stdoutCallback()
	stdout.set = store(&p.stdout, text)
	all := []option{
		callbacks,
		stdout,
		{"hrun", "callback_timeout", "HRUN_CALLBACK_TIMEOUT", store(&p.callbackTimeout, configTimeout)},
		{"defaults", "fact_caching", "CACHE_PLUGIN", store(&p.cache, text)},
		{"inventory", "enable_plugins", "INVENTORY_ENABLED", store(&p.inventories, list)},
	}
	for _, kind := range discoveredKinds() {
		key := kind + "_plugins"
		all = append(all, option{"defaults", key, strings.ToUpper(key), func(n value.Node) error {
			dirs, err := configPaths(":")(n)
			p.setPath(key, dirs)
			return err
		}})
	}
	return all
}

func (p *Plugins) setPath(key string, dirs []string) {
	if p.paths == nil {
		p.paths = map[string][]string{}
	}
	p.paths[key] = dirs
}

func (r Reader) readPlugins(p *Playbook, written map[configKey]value.Node) {
	for _, o := range p.Plugins.options() {
		n, key, ok := o.find(written, r.Getenv)
		if !ok {
			continue
		}
		err := o.set(n)
		if err != nil {
			p.Err = errors.Join(p.Err, n.Place.Errorf("%s: %w", key, err))
		}
	}
}
