package ansiblecfg

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// VarsPlugins holds the settings of vars plugins. The zero value has Ansible's defaults.
type VarsPlugins struct {
	Public []string // those whose values are not secrets

	enabled    []string
	run, stage string // run_vars_plugins, and the stage of host_group_vars
}

func (v *VarsPlugins) options() []option {
	return []option{
		{"defaults", "vars_plugins_enabled", "VARS_ENABLED", store(&v.enabled, configNames)},
		{"defaults", "run_vars_plugins", "RUN_VARS_PLUGINS", store(&v.run, configChoice("demand", "start"))},
		{"vars_host_group_vars", "stage", "VARS_PLUGIN_STAGE", store(&v.stage, configChoice("all", "task", "inventory"))},
		{"hrun", "public_vars_plugins", "HRUN_PUBLIC_VARS_PLUGINS", store(&v.Public, configNames)},
	}
}

func (r Reader) readVarsPlugins(c *Config, written map[configKey]value.Node) {
	p := &c.Defaults.Playbook
	for _, o := range p.Vars.options() {
		n, key, ok := o.find(written, r.Getenv)
		if !ok {
			continue
		}
		c.Settings = append(c.Settings, Setting{o.key, n.Text, n.Place.String()})
		err := o.set(n)
		if p.Ignores(key) {
			r.warn(warning.IgnoredSetting, n.Place, "%s has no effect, because ignore_settings lists it", key)
		} else if err != nil {
			p.Err = errors.Join(p.Err, n.Place.Errorf("%s: %w", key, err))
		}
	}
}

func configChoice(choices ...string) func(value.Node) (string, error) {
	return func(n value.Node) (string, error) {
		if !slices.Contains(choices, n.Text) {
			return "", fmt.Errorf("%q is not one of %s", n.Text, strings.Join(choices, ", "))
		}
		return n.Text, nil
	}
}

const hostGroupVars = "host_group_vars"

// IsHostGroupVars reports whether a name is that of the plugin which reads group_vars and host_vars.
func IsHostGroupVars(name string) bool { return builtin(name) == hostGroupVars }

// EnabledVarsPlugins returns the setting vars_plugins_enabled, unless ignore_settings lists that.
func (p *Playbook) EnabledVarsPlugins() []string {
	if p.Vars.enabled == nil || p.Ignores("vars_plugins_enabled") {
		return []string{hostGroupVars}
	}
	return p.Vars.enabled
}

// RunVarsPlugins is like [Playbook.EnabledVarsPlugins] for run_vars_plugins.
func (p *Playbook) RunVarsPlugins() string {
	if p.Ignores("run_vars_plugins") {
		return "demand"
	}
	return cmp.Or(p.Vars.run, "demand")
}

// ReadsVarsFilesAtStart reports whether group_vars and host_vars become part of the inventory, so that those
// beside a playbook are not read.
func (p *Playbook) ReadsVarsFilesAtStart() bool {
	if p.Vars.stage == "" || p.Ignores("stage") {
		return p.RunVarsPlugins() == "start"
	}
	return p.Vars.stage == "inventory"
}
