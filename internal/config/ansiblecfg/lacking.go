package ansiblecfg

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/value"
)

// Effect says what a setting that hrun lacks changes in a playbook's run.
type Effect int

// The effects.
const (
	none       Effect = iota // only the output differs, or hrun fails anyway where the setting would count
	onParamiko               // like OnSSH, if that is the transport

	OnSSH            // connections over SSH
	OnSudo           // the directory of tasks that use sudo
	OnPrograms       // the environment or the limits of the programs that tasks start
	OnModules        // which modules may run
	OnPolling        // tasks with async and without poll
	OnCachedFacts    // facts of earlier runs
	OnGroupOrder     // which of several groups' values wins
	OnVarsRoot       // the directories in which they are sought
	OnVarsFiles      // which files in them are read
	OnInventoryFiles // which inventories are read as YAML
	OnEmbedded       // templates within conditions and within the terms of lookups
	OnVaultFilter    // the salt of that filter

	OnLookupResults // templates in them
	OnNull          // templates whose value is null
	OnTextFilters   // the filters whose result stays text
)

// Legacy reports whether only Ansible 2.18 and earlier have the effect.
func (e Effect) Legacy() bool { return e >= OnLookupResults }

// Lacking is a setting that hrun does not honor, with a value that can change what a playbook does.
type Lacking struct {
	Effect Effect
	Value  value.Node

	key, instead string
}

// Refusal returns the error for a run in which the setting matters for something, such as "the variable port".
func (l Lacking) Refusal(what string) error {
	return unmet.Mark(l.Value.Place.Errorf("%s is not supported: %s; it matters for %s; to run without it, set HRUN_IGNORE_SETTINGS=%[1]s", l.key, l.instead, what))
}

// List returns the items of a setting that is a list.
func (l Lacking) List() []string { return configList(l.Value.Text) }

// Path returns the value of a setting that names a file.
func (l Lacking) Path() string {
	path, _ := configPath(l.Value) // without one, there is no such file
	return path
}

// findLacking returns the settings that may stop a playbook.
func (r Reader) findLacking(c *Config, written map[configKey]value.Node) (all []Lacking) {
	transport, _ := c.Defaults.Connection.Get("ansible_connection")
	for _, u := range slices.Concat(ignoredSettings(), ignoredByPlaybooks()) {
		if u.effect == onParamiko && strings.Contains(transport.Text, "paramiko") {
			u.effect = OnSSH
		}
		n, key, ok := u.find(written, r.Getenv)
		if ok && u.effect >= OnSSH && !slices.Contains(c.Defaults.Playbook.waived, key) {
			all = append(all, Lacking{Effect: u.effect, Value: n, key: key, instead: u.instead})
		}
	}
	return all
}
