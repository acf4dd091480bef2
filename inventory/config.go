package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// Config holds the settings from ansible.cfg and the ANSIBLE_* environment variables. As
// [Sources.Config], it supplies the connection settings that the inventory leaves open;
// applying the exported fields is up to the caller. The zero value sets nothing.
type Config struct {
	File     string    // the ansible.cfg that was read; empty if none
	Settings []Setting // everything that is set and understood

	Inventory          []string // absolute paths, like all others
	RolesPath          []string
	VaultPasswordFiles []string
	VaultIDs           []string // the same files as LABEL@FILE
	VaultLabel         string   // for a vault password without a label; empty means "default"
	BecomePasswordFile string
	LoginPasswordFile  string // connection_password_file
	Forks              int    // 0 if unset
	Timeout            int    // in seconds; 0 if unset

	AskPass, AskBecomePass, AskVaultPass bool

	discovery
	connection layer // defaults of connection variables
	merge      bool  // hash_behaviour
	native     bool  // jinja2_native
}

// Setting is one setting of a [Config], as it is written.
type Setting struct {
	Name, Value string
	Source      string // file:line, or the name of an environment variable
}

// ReadConfig reads an ansible.cfg, unless file is empty, and the environment, which
// overrides it. It skips settings that have no counterpart in hrun, with a warning if they
// decide the hosts, the user or the values. Errors name the line or the environment
// variable. See also [Sources.FindConfig].
func (s Sources) ReadConfig(file string, getenv func(string) string) (Config, error) {
	written, err := s.readConfigFile(file)
	if err != nil {
		return Config{}, err
	}
	c := Config{File: file}
	var faults []error
	for _, o := range c.options() {
		n, key, ok := o.find(written, getenv)
		if !ok {
			continue
		}
		shown := n.text
		if o.key == "become_pass" {
			shown = masked
		}
		c.Settings = append(c.Settings, Setting{o.key, shown, n.place.String()})
		if err := o.set(n); err != nil {
			faults = append(faults, n.place.faultf("%s: %w", key, err))
		}
	}
	s.warnOfUnheeded(written, getenv)
	return c, errors.Join(faults...)
}

// option is a setting that hrun understands. Later sections and variables win.
type option struct {
	sections, key string // SECTION:KEY if it has another name in that section
	variables     string // without ANSIBLE_
	set           func(node) error
}

func (c *Config) options() []option {
	const become, ssh = "privilege_escalation", "ssh_connection"
	return []option{
		{"defaults", "inventory", "INVENTORY", store(&c.Inventory, configPaths(","))},
		{"defaults", "roles_path", "ROLES_PATH", store(&c.RolesPath, configPaths(":"))},
		{"defaults", "forks", "FORKS", store(&c.Forks, configCount)},
		{"defaults " + ssh, "timeout", "TIMEOUT SSH_TIMEOUT", store(&c.Timeout, configCount)},
		{"defaults", "hash_behaviour", "HASH_BEHAVIOUR", func(n node) error { c.merge = n.text == "merge"; return nil }},
		{"defaults", "jinja2_native", "JINJA2_NATIVE", store(&c.native, configBool)},
		{"defaults inventory:ignore_extensions", "inventory_ignore_extensions", "INVENTORY_IGNORE", store(&c.extensions, configExtensions)},
		{"defaults inventory:ignore_patterns", "inventory_ignore_patterns", "INVENTORY_IGNORE_REGEX", store(&c.patterns, configPatterns)},
		{"inventory", "enable_plugins", "INVENTORY_ENABLED", func(n node) error { c.plugins = n; return nil }},
		{"defaults", "force_valid_group_names", "TRANSFORM_INVALID_GROUP_CHARS", store(&c.validNames, configValidNames)},
		{"defaults", "vault_identity", "VAULT_IDENTITY", store(&c.VaultLabel, configText)},
		{"defaults", "vault_identity_list", "VAULT_IDENTITY_LIST", c.addVaultIdentities},
		{"defaults", "vault_password_file", "VAULT_PASSWORD_FILE", func(n node) error { return c.addVaultFile("", n) }},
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
		{"sudo_become_plugin:password", "become_pass", "BECOME_PASS SUDO_PASS", c.setBecomePassword},
		{become, "become_method", "BECOME_METHOD", byDefault(c, "ansible_become_method", configText)},
		{ssh, "ssh_args", "SSH_ARGS", byDefault(c, "ansible_ssh_args", configText)},
		{ssh, "ssh_common_args", "SSH_COMMON_ARGS", byDefault(c, "ansible_ssh_common_args", configText)},
		{ssh, "ssh_extra_args", "SSH_EXTRA_ARGS", byDefault(c, "ansible_ssh_extra_args", configText)},
	}
}

// find returns the value of an option, the name under which it is set, and whether it is.
func (o option) find(written map[configKey]node, getenv func(string) string) (n node, key string, ok bool) {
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
		if value := getenv("ANSIBLE_" + name); value != "" {
			n, key = node{place: place{file: "ANSIBLE_" + name}, text: value}, o.key
		}
	}
	n.text = configUnquote(n.text)
	return n, key, n.text != ""
}

func configUnquote(s string) string {
	if last := len(s) - 1; last > 0 && s[0] == s[last] && strings.Contains(`'"`, s[:1]) {
		return s[1:last]
	}
	return s
}

// configList splits a list at its commas, and drops quotes and empty items.
func configList(s string) (items []string) {
	for item := range strings.SplitSeq(s, ",") {
		if item = strings.Trim(strings.TrimSpace(item), `'"`); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// store returns the setter of a field.
func store[T any](into *T, parse func(node) (T, error)) func(node) error {
	return func(n node) (err error) {
		*into, err = parse(n)
		return err
	}
}

// byDefault returns the setter of a connection variable's default.
func byDefault[T any](c *Config, variable string, parse func(node) (T, error)) func(node) error {
	return func(n node) error {
		value, err := parse(n)
		if err != nil {
			return err
		}
		v, err := NewValue(value)
		c.connection.set(variable, v.node.at(place{file: n.place.file, line: n.place.line, config: true}))
		return err
	}
}

func (c *Config) setBecomePassword(n node) error {
	n.kind, n.place.config = verbatim, true
	c.connection.set("ansible_become_password", n)
	return nil
}

func (c *Config) addVaultFile(label string, n node) error {
	path, err := configPath(n)
	c.VaultPasswordFiles, c.VaultIDs = append(c.VaultPasswordFiles, path), append(c.VaultIDs, label+"@"+path)
	return err
}

// addVaultIdentities reads a list of [LABEL@]FILE.
func (c *Config) addVaultIdentities(n node) (err error) {
	for _, identity := range configList(n.text) {
		label, file, labeled := strings.Cut(identity, "@")
		if !labeled {
			label, file = "", identity
		}
		if file == "prompt" || file == "prompt_ask_vault_pass" {
			c.AskVaultPass = true
		} else if file != "" {
			err = errors.Join(err, c.addVaultFile(label, node{text: file}))
		}
	}
	return err
}

var errConfigComment = errors.New("a comment after a value must start with a semicolon, because Ansible takes # as part of the value")

func configText(n node) (string, error) {
	if withoutComment(n.text) != n.text {
		return "", errConfigComment
	}
	return n.text, nil
}

// configBool rejects typos, which Ansible takes as false even for host_key_checking.
func configBool(n node) (bool, error) {
	value, ok := parseBool(withoutComment(n.text))
	if !ok {
		return false, fmt.Errorf("%q is neither true nor false", n.text)
	}
	if value && withoutComment(n.text) != n.text {
		return false, errConfigComment
	}
	return value, nil
}

func configCount(n node) (int, error) {
	count, err := strconv.Atoi(n.text)
	if err != nil || count < 1 {
		return 0, fmt.Errorf("%q is not a positive integer", n.text)
	}
	return count, nil
}

var shellVariable = regexp.MustCompile(`\$(\w+|\{\w+\})`)

// configPath expands ~ and the environment variables that are set. A relative path starts
// at the directory of ansible.cfg.
func configPath(n node) (string, error) {
	path := shellVariable.ReplaceAllStringFunc(n.text, func(written string) string {
		if value, set := os.LookupEnv(strings.Trim(written, "${}")); set {
			return value
		}
		return written
	})
	if rest, ok := strings.CutPrefix(path, "{{CWD}}"); ok {
		return filepath.Abs("." + rest)
	}
	if resolved, err := n.place.resolve(path); err == nil { // otherwise it fails when it is used
		path = resolved
	}
	return filepath.Abs(path)
}

func configPaths(separator string) func(node) ([]string, error) {
	return func(n node) (paths []string, err error) {
		for written := range strings.SplitSeq(n.text, separator) {
			if n.text = strings.TrimSpace(written); n.text == "" {
				continue // not the whole directory, whose programs would be run
			}
			path, err := configPath(n)
			if err != nil {
				return nil, err
			}
			paths = append(paths, path)
		}
		return paths, nil
	}
}
