// Package ansiblecfg reads ansible.cfg and the ANSIBLE_* environment variables, and knows
// which of Ansible's settings hrun ignores or refuses.
package ansiblecfg

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// Config holds the settings that hrun understands. Paths are absolute, and what is
// not set is zero.
type Config struct {
	Settings []Setting

	Inventory, RolesPath                  []string
	VaultPasswordFiles                    []string
	VaultIDs                              []string // the same files as LABEL@FILE
	VaultLabel                            string
	BecomePasswordFile, LoginPasswordFile string
	Forks                                 int
	Timeout                               int // in seconds

	AskPass, AskBecomePass, AskVaultPass bool

	Defaults Defaults
}

// Defaults are the settings that decide how inventories and variables are read. The
// zero value has Ansible's defaults.
type Defaults struct {
	Connection value.Layer // defaults of connection variables
	Merge      bool        // hash_behaviour
	Native     bool        // jinja2_native
	Playbook   Playbook

	InventoryTimeout *time.Duration // for a program that prints an inventory; 0 means none, and nil the default
	TrustDynamic     bool           // the templates of a dynamic inventory may run programs and plugins

	extensions []string // to ignore; nil means Ansible's
	patterns   []*regexp.Regexp
	plugins    value.Node // enable_plugins
	validNames bool       // force_valid_group_names
}

// Setting is one setting, as it is written.
type Setting struct {
	Name, Value string
	Source      string // file:line, or the name of an environment variable
}

// Reader finds and reads the configuration.
type Reader struct {
	Context context.Context
	Getenv  func(string) string
	Warn    func(warning string) // may be nil
}

func (r Reader) warn(name warning.Name, at value.Place, format string, args ...any) {
	if r.Warn != nil {
		r.Warn(name.Label(at.Errorf(format, args...).Error()))
	}
}

// Read reads an ansible.cfg, unless file is empty, and the environment, which overrides
// it. If only some values are invalid, it returns the others with the error.
func (r Reader) Read(file string) (*Config, error) {
	written, err := r.readConfigFile(file)
	if err != nil {
		return nil, err
	}
	c := &Config{}
	var faults []error
	for _, o := range c.options() {
		n, key, ok := o.find(written, r.Getenv)
		if !ok {
			continue
		}
		shown := n.Text
		if o.key == "become_pass" {
			shown = secret.Placeholder
		}
		c.Settings = append(c.Settings, Setting{o.key, shown, n.Place.String()})
		if err := o.set(n); err != nil {
			faults = append(faults, n.Place.Errorf("%s: %w", key, err))
		}
	}
	r.readPlaybook(c, written)
	if c.Defaults.Playbook.Ignores("ssh_executable") {
		c.Defaults.Connection = slices.DeleteFunc(c.Defaults.Connection, func(e value.Entry) bool { return e.Key == "ansible_ssh_executable" })
	}
	r.warnOfIgnored(written, ignoredSettings())
	return c, errors.Join(faults...)
}

// option is a setting that hrun understands. Later sections and variables win.
type option struct {
	sections, key string // SECTION:KEY if it has another name in that section
	variables     string // without ANSIBLE_
	set           func(value.Node) error
}

func (c *Config) options() []option {
	const become, ssh = "privilege_escalation", "ssh_connection"
	return []option{
		{"defaults", "inventory", "INVENTORY", store(&c.Inventory, configPaths(","))},
		{"defaults", "roles_path", "ROLES_PATH", store(&c.RolesPath, configPaths(":"))},
		{"defaults", "forks", "FORKS", store(&c.Forks, configCount)},
		{"defaults " + ssh, "timeout", "TIMEOUT SSH_TIMEOUT", store(&c.Timeout, configCount)},
		{"defaults", "hash_behaviour", "HASH_BEHAVIOUR", func(n value.Node) error { c.Defaults.Merge = n.Text == "merge"; return nil }},
		{"defaults", "jinja2_native", "JINJA2_NATIVE", store(&c.Defaults.Native, configBool)},
		{"defaults inventory:ignore_extensions", "inventory_ignore_extensions", "INVENTORY_IGNORE", store(&c.Defaults.extensions, configExtensions)},
		{"defaults inventory:ignore_patterns", "inventory_ignore_patterns", "INVENTORY_IGNORE_REGEX", store(&c.Defaults.patterns, configPatterns)},
		{"inventory", "enable_plugins", "INVENTORY_ENABLED", func(n value.Node) error { c.Defaults.plugins = n; return nil }},
		{"hrun", "trust_dynamic_inventory", "HRUN_TRUST_DYNAMIC_INVENTORY", store(&c.Defaults.TrustDynamic, configBool)},
		{"hrun", "inventory_timeout", "HRUN_INVENTORY_TIMEOUT", store(&c.Defaults.InventoryTimeout, configTimeout)},
		{"defaults", "force_valid_group_names", "TRANSFORM_INVALID_GROUP_CHARS", store(&c.Defaults.validNames, configValidNames)},
		{"defaults", "vault_identity", "VAULT_IDENTITY", store(&c.VaultLabel, configText)},
		{"defaults", "vault_encrypt_identity", "VAULT_ENCRYPT_IDENTITY", store(new(string), configText)}, // read from Settings
		{"defaults", "vault_identity_list", "VAULT_IDENTITY_LIST", c.addVaultIdentities},
		{"defaults", "vault_password_file", "VAULT_PASSWORD_FILE", func(n value.Node) error { return c.addVaultFile("", n) }},
		{"defaults", "ask_vault_pass", "ASK_VAULT_PASS", store(&c.AskVaultPass, configBool)},
		{"defaults", "ask_pass", "ASK_PASS", store(&c.AskPass, configBool)},
		{"defaults", "become_password_file", "BECOME_PASSWORD_FILE", store(&c.BecomePasswordFile, configPath)},
		{"defaults", "connection_password_file", "CONNECTION_PASSWORD_FILE", store(&c.LoginPasswordFile, configPath)},
		{become, "become_ask_pass", "BECOME_ASK_PASS", store(&c.AskBecomePass, configBool)},
		{"defaults", "transport", "TRANSPORT", byDefault(c, "ansible_connection", configText)},
		{"defaults", "remote_user", "REMOTE_USER", byDefault(c, "ansible_user", configText)},
		{"defaults", "remote_port", "REMOTE_PORT", byDefault(c, "ansible_port", configCount)},
		{"defaults", "private_key_file", "PRIVATE_KEY_FILE", byDefault(c, "ansible_private_key_file", configPath)},
		{"defaults " + ssh, "host_key_checking", "HOST_KEY_CHECKING SSH_HOST_KEY_CHECKING", byDefault(c, "ansible_host_key_checking", configBool)},
		{become, "become", "BECOME", byDefault(c, "ansible_become", configBool)},
		{become + " sudo_become_plugin:user", "become_user", "BECOME_USER SUDO_USER", byDefault(c, "ansible_become_user", configText)},
		{"sudo_become_plugin:password", "become_pass", "BECOME_PASS SUDO_PASS", c.password("ansible_become_password")},
		{become, "become_method", "BECOME_METHOD", byDefault(c, "ansible_become_method", configText)},
		{become, "become_exe", "BECOME_EXE", byDefault(c, "ansible_become_exe", configText)},
		{become, "become_flags", "BECOME_FLAGS", byDefault(c, "ansible_become_flags", configText)},
		{"sudo_become_plugin:executable", "become_exe", "SUDO_EXE", byDefault(c, "ansible_sudo_exe", configText)},
		{"sudo_become_plugin:flags", "become_flags", "SUDO_FLAGS", byDefault(c, "ansible_sudo_flags", configText)},
		{"su_become_plugin:executable", "become_exe", "SU_EXE", byDefault(c, "ansible_su_exe", configText)},
		{"su_become_plugin:flags", "become_flags", "SU_FLAGS", byDefault(c, "ansible_su_flags", configText)},
		{"su_become_plugin:user", "become_user", "SU_USER", byDefault(c, "ansible_su_user", configText)},
		{"su_become_plugin:password", "become_pass", "SU_PASS", c.password("ansible_su_pass")},
		{"doas_become_plugin:executable", "become_exe", "DOAS_EXE", byDefault(c, "ansible_doas_exe", configText)},
		{"doas_become_plugin:flags", "become_flags", "DOAS_FLAGS", byDefault(c, "ansible_doas_flags", configText)},
		{"doas_become_plugin:user", "become_user", "DOAS_USER", byDefault(c, "ansible_doas_user", configText)},
		{"doas_become_plugin:password", "become_pass", "DOAS_PASS", c.password("ansible_doas_pass")},
		{"docker_connection", "extra_cli_args", "", byDefault(c, "ansible_docker_extra_args", configText)},
		{"defaults", "podman_executable", "PODMAN_EXECUTABLE", byDefault(c, "ansible_podman_executable", configText)},
		{"defaults", "podman_extra_args", "PODMAN_EXTRA_ARGS", byDefault(c, "ansible_podman_extra_args", configText)},
		{"chroot_connection:exe", "chroot_exe", "CHROOT_EXE", byDefault(c, "ansible_chroot_exe", configText)},
		{"hrun", "ssh_client", "HRUN_SSH_CLIENT", byDefault(c, "hrun_ssh_client", configText)},
		{ssh, "ssh_executable", "SSH_EXECUTABLE", byDefault(c, "ansible_ssh_executable", configText)},
		{ssh, "ssh_args", "SSH_ARGS", byDefault(c, "ansible_ssh_args", configText)},
		{ssh, "ssh_common_args", "SSH_COMMON_ARGS", byDefault(c, "ansible_ssh_common_args", configText)},
		{ssh, "ssh_extra_args", "SSH_EXTRA_ARGS", byDefault(c, "ansible_ssh_extra_args", configText)},
	}
}

// find returns the value of an option, the name under which it is set, and whether it is.
func (o option) find(written map[configKey]value.Node, getenv func(string) string) (n value.Node, key string, ok bool) {
	for section := range strings.FieldsSeq(o.sections) {
		section, name, _ := strings.Cut(section, ":")
		name = cmp.Or(name, o.key)
		found, set := written[configKey{section, name}]
		if _, exists := written[configKey{section: section}]; exists && !set {
			found, set = written[configKey{"DEFAULT", name}] // every section inherits from it
		}
		if set {
			n, key = found, name
		}
	}
	for name := range strings.FieldsSeq(o.variables) {
		if !strings.HasPrefix(name, "HRUN_") {
			name = "ANSIBLE_" + name
		}
		if val := getenv(name); val != "" {
			n, key = value.Node{Place: value.Place{File: name}, Text: val}, o.key
		}
	}
	n.Text = configUnquote(n.Text)
	return n, key, n.Text != ""
}

// store returns the setter of a field.
func store[T any](into *T, parse func(value.Node) (T, error)) func(value.Node) error {
	return func(n value.Node) (err error) {
		*into, err = parse(n)
		return err
	}
}

// byDefault returns the setter of a connection variable's default.
func byDefault[T any](c *Config, variable string, parse func(value.Node) (T, error)) func(value.Node) error {
	return func(n value.Node) error {
		val, err := parse(n)
		if err != nil {
			return err
		}
		parsed, err := value.FromGo(val)
		c.Defaults.Connection.Set(variable, parsed.At(value.Place{File: n.Place.File, Line: n.Place.Line, Config: true}))
		return err
	}
}

// password returns the setter of a password's default.
func (c *Config) password(variable string) func(value.Node) error {
	return func(n value.Node) error {
		n.Kind, n.Place.Config = value.Verbatim, true
		c.Defaults.Connection.Set(variable, n)
		return nil
	}
}

func (c *Config) addVaultFile(label string, n value.Node) error {
	path, err := configPath(n)
	c.VaultPasswordFiles, c.VaultIDs = append(c.VaultPasswordFiles, path), append(c.VaultIDs, label+"@"+path)
	return err
}

// addVaultIdentities reads a list of [LABEL@]FILE.
func (c *Config) addVaultIdentities(n value.Node) (err error) {
	for _, identity := range configList(n.Text) {
		label, file, labeled := strings.Cut(identity, "@")
		if !labeled {
			label, file = "", identity
		}
		if file == "prompt" || file == "prompt_ask_vault_pass" {
			c.AskVaultPass = true
		} else if file != "" {
			err = errors.Join(err, c.addVaultFile(label, value.Node{Text: file}))
		}
	}
	return err
}
