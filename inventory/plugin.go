package inventory

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// readPlugin has ansible-inventory run the plugin that a file configures.
func (d *draft) readPlugin(config, plugin value.Node) {
	root, err := d.runPlugin(config, plugin.Text)
	if err != nil {
		d.fault(plugin.Place.Errorf("the inventory plugin %s %w", plugin.Text, err))
		return
	}
	d.env.used.addMentioned(config)
	// What earlier sources have declared keeps its place, and with that its trust.
	for i, group := range root.Pairs {
		if known := d.groups[group.Key]; known != nil {
			root.Pairs[i].Value = withKey(group.Value, "vars", func(vars value.Node) value.Node { return changedVars(vars, known.inline) })
		}
	}
	root = withKey(root, "_meta", func(meta value.Node) value.Node {
		return withKey(meta, "hostvars", func(hosts value.Node) value.Node {
			for i, host := range hosts.Pairs {
				if known := d.hosts[host.Key]; known != nil {
					hosts.Pairs[i].Value = changedVars(host.Value, known.inline)
				}
			}
			return hosts
		})
	})
	d.readListing(root, nil)
}

// runPlugin returns the listing of a plugin. The error completes a sentence about it.
func (d *draft) runPlugin(config value.Node, name string) (value.Node, error) {
	at := value.Place{File: config.Place.File, Base: config.Place.Base, Generated: true}
	if len(d.sources) == 0 {
		return value.Node{}, errors.New("can only be configured in a file")
	}
	core, err := ansiblecore.Find(d.env.Context(), os.Getenv("PATH"))
	if err != nil {
		return value.Node{}, err
	}
	program := d.program(at)
	args := []string{"--list", "--export"}
	sources := d.sources
	if parts := strings.Split(name, "."); len(parts) > 2 && parts[0] != "ansible" && !strings.Contains(name, "constructed") {
		sources = sources[len(sources)-1:] // that of a cloud needs no others, which may be slow
	}
	for _, source := range sources {
		args = append(args, "--inventory="+source)
	}
	if dirs := d.env.from.PlayDirs; len(dirs) > 0 && !isWorldWritable(dirs[len(dirs)-1]) {
		args = append(args, "--playbook-dir="+dirs[len(dirs)-1])
	}
	program.Env = []string{"ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=1", "ANSIBLE_INVENTORY_UNPARSED_FAILED=1", "ANSIBLE_NOCOLOR=1", "ANSIBLE_VERBOSITY=0"}
	program.Env = append(program.Env, "ANSIBLE_DEPRECATION_WARNINGS=0", "ANSIBLE_ASK_VAULT_PASS=0", "ANSIBLE_VAULT_ID_MATCH=")
	wanted, _ := config.Get("use_vars_plugins")
	if uses, _ := value.ParseBool(wanted.Text); !uses { // hrun reads group_vars, which may need a password
		program.Env = append(program.Env, "ANSIBLE_VARS_ENABLED=none")
	}
	passwords, unread := d.env.VaultPasswords() // the plugin may need none
	program.Args, program.Stdin = core.InventoryCommand(args, d.extraArgs(at), passwords, d.hasVarsPlugins())
	printed, err := program.Output(d.env.Context())
	if err != nil {
		return value.Node{}, fmt.Errorf("has failed in ansible-inventory: %w", errors.Join(err, unread))
	}
	root, ok := value.ParseJSONObject(printed, at)
	if !ok || !isListing(root) {
		return value.Node{}, errors.New("has made ansible-inventory print something other than an inventory")
	}
	meta, _ := root.Get("_meta")
	registered, _ := meta.Get("secrets")
	for _, secret := range registered.Items {
		d.env.Secrets.Add(secret.Text)
	}
	return root, nil
}

// hasVarsPlugins reports whether ansible-inventory would find any. hrun asks those itself, so their values must
// not come back as a part of the inventory, unmasked and with another rank.
func (d *draft) hasVarsPlugins() bool {
	settings := &d.env.from.Config.defaults.Playbook
	beside := func(dir string) bool { return varsplugins.In(filepath.Join(dir, varsplugins.Dir), settings) != nil }
	return varsplugins.Configured(settings) != nil || slices.ContainsFunc(d.env.from.PlayDirs, beside)
}

// extraArgs returns the extra variables as arguments of ansible-inventory. It leaves out invalid
// ones, which are reported when the inventory has been read.
func (d *draft) extraArgs(at value.Place) (args []string) {
	for _, assignment := range d.env.from.Extra {
		assignment = strings.TrimSpace(assignment)
		path, isFile := strings.CutPrefix(assignment, "@")
		switch {
		case isFile:
			info, err := os.Stat(path)
			if err != nil {
				continue
			}
			if !info.Mode().IsRegular() || strings.HasPrefix(path, "/dev/") && !strings.HasPrefix(path, "/dev/shm/") {
				d.warn(warning.AnsibleDifference, at, "the plugin does not get the variables of %s, which only hrun can read", assignment)
				continue
			}
		case isMapping(assignment) && !strings.HasPrefix(assignment, "{"): // Ansible needs the braces
			root, err := value.ParseYAML([]byte(assignment), at)
			if err != nil || root.Kind != value.Mapping {
				continue
			}
			text, _ := json.Marshal(root.Plain("", false)) // it has only JSON's types
			assignment = string(text)
		}
		args = append(args, "--extra-vars="+assignment)
	}
	return args
}

func isWorldWritable(dir string) bool {
	info, err := os.Stat(dir)
	return err != nil || info.Mode()&0o002 != 0
}

// withKey replaces the value of a key in a mapping, if it has that.
func withKey(mapping value.Node, key string, edit func(value.Node) value.Node) value.Node {
	for i, e := range mapping.Pairs {
		if e.Key == key {
			mapping.Pairs[i].Value = edit(e.Value)
		}
	}
	return mapping
}

// changedVars returns the variables that a layer does not have with the same value.
func changedVars(vars value.Node, known value.Layer) value.Node {
	vars.Pairs = slices.DeleteFunc(vars.Pairs, func(e value.Entry) bool {
		return slices.ContainsFunc(known, func(old value.Entry) bool { return old.Key == e.Key && spelledAlike(old.Value, e.Value) })
	})
	return vars
}

// spelledAlike compares a value with what ansible-inventory has printed, which sorts the keys.
func spelledAlike(a, b value.Node) bool {
	if text, encrypted := a.Ciphertext(); encrypted {
		other, _ := b.Ciphertext()
		return slices.Equal(strings.Fields(text), strings.Fields(other))
	}
	return a.Text == b.Text && slices.EqualFunc(a.Items, b.Items, spelledAlike) && len(a.Pairs) == len(b.Pairs) &&
		!slices.ContainsFunc(a.Pairs, func(e value.Entry) bool {
			other, ok := b.Get(e.Key)
			return !ok || !spelledAlike(e.Value, other)
		})
}
