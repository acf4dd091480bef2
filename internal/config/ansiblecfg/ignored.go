package ansiblecfg

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// ignoredSetting is a setting that makes a difference in Ansible, and that hrun does not honor.
type ignoredSetting struct {
	sections, key, variables string // as in [option]

	instead string                  // what hrun does, or what to use
	matters func(n value.Node) bool // nil if every value does
	effect  Effect
}

// ignoredSettings concern the hosts, the user or the variables, and so Go recipes too.
func ignoredSettings() []ignoredSetting {
	const (
		paramiko = "paramiko_connection"
		order    = "all_inventory, groups_inventory, all_plugins_inventory, all_plugins_play, groups_plugins_inventory, groups_plugins_play"
		varsDirs = "hrun reads group_vars and host_vars beside a playbook or, for a recipe, in its directory and the working directory"
		formats  = "hrun reads .yml, .yaml and .json as YAML"
		moveIt   = "set it under [defaults]"
	)
	return []ignoredSetting{
		{"defaults", "su", "SU", "set become_method = su under [privilege_escalation]", is(true), none},
		{"ssh_connection", "pkcs11_provider", "PKCS11_PROVIDER", useAgent, nil, none},
		{"", "private_key", "PRIVATE_KEY", "set the variable ansible_private_key", nil, none},
		{"", "private_key_passphrase", "PRIVATE_KEY_PASSPHRASE", "set the variable ansible_private_key_passphrase", nil, none},
		{paramiko, "remote_user", "PARAMIKO_REMOTE_USER", moveIt, nil, onParamiko},
		{paramiko, "remote_port", "REMOTE_PARAMIKO_PORT", moveIt, nil, onParamiko},
		{paramiko, "private_key_file", "PARAMIKO_PRIVATE_KEY_FILE", moveIt, nil, none},
		{paramiko, "host_key_checking", "PARAMIKO_HOST_KEY_CHECKING", moveIt, nil, none},
		{paramiko, "proxy_command", "PARAMIKO_PROXY_COMMAND", useProxyCommand, nil, onParamiko},
		{"defaults", "playbook_dir", "PLAYBOOK_DIR", varsDirs, nil, none},
		{"defaults", "playbook_vars_root", "PLAYBOOK_VARS_ROOT", varsDirs, otherThan("top"), OnVarsRoot},
		{"defaults", "precedence", "PRECEDENCE", "hrun has a fixed order of variables", func(n value.Node) bool {
			return !slices.Equal(configList(n.Text), configList(order))
		}, OnGroupOrder},
		{"defaults", "yaml_valid_extensions", "YAML_FILENAME_EXT", formats, otherSet(".json", ".yaml", ".yml"), OnVarsFiles},
		{"inventory_plugin_yaml", "yaml_valid_extensions", "INVENTORY_PLUGIN_EXTS", formats, otherSet(".json", ".yaml", ".yml"), OnInventoryFiles},
		{"defaults", "error_on_undefined_vars", "ERROR_ON_UNDEFINED_VARS", "an undefined variable is always an error", is(false), none},
		{"defaults", "allow_unsafe_lookups", "", "the result of a lookup is never a template", is(true), OnLookupResults},
		{"defaults", "null_representation", "NULL_REPRESENTATION", "templates treat null as Ansible does by default", nil, OnNull},
		{"jinja2", "dont_type_filters", "STRING_TYPE_FILTERS", "templates convert text as Ansible does by default", otherSet("json", "ppretty", "string", "to_json", "to_nice_json", "to_nice_yaml", "to_yaml"), OnTextFilters},
	}
}

// ignoredByPlaybooks do not concern Go recipes.
func ignoredByPlaybooks() []ignoredSetting {
	return []ignoredSetting{
		{"defaults", "fact_caching", "CACHE_PLUGIN", "only jsonfile keeps facts between runs", otherThan("memory", "jsonfile"), OnCachedFacts},
		{"defaults", "invalid_task_attribute_failed", "INVALID_TASK_ATTRIBUTE_FAILED", "an unknown keyword is an error", is(false), none},
		{"defaults", "jinja2_extensions", "JINJA2_EXTENSIONS", "hrun loads no extensions of Jinja", nil, none},
		{"defaults", "allow_embedded_templates", "ALLOW_EMBEDDED_TEMPLATES", "hrun evaluates such templates", is(false), OnEmbedded},
		{"defaults", "executable", "EXECUTABLE", "name only the program, without arguments", hasArguments, OnPrograms},
		{"defaults", "plugin_filters_cfg", "", "hrun runs the modules that the file rejects", nil, OnModules},
		{"defaults", "poll_interval", "POLL_INTERVAL", "give each task that must not be waited for poll: 0", func(n value.Node) bool { return n.Text == "0" }, OnPolling},
		{"defaults", "python_module_rlimit_nofile", "PYTHON_MODULE_RLIMIT_NOFILE", "tasks have the limits of their login", otherThan("0"), OnPrograms},
		{"defaults", "vault_encrypt_salt", "VAULT_ENCRYPT_SALT", "pass the salt to the filter vault", nil, OnVaultFilter},
		{"defaults", "enable_task_debugger", "ENABLE_TASK_DEBUGGER", "hrun has no debugger", is(true), none},
		{"selinux", "special_context_filesystems", "SELINUX_SPECIAL_FS", "hrun has no list of such file systems", otherSet("9p", "fuse", "nfs", "ramfs", "vboxsf", "vfat"), none},
		{"sudo_become_plugin", "chdir", "SUDO_CHDIR", useChdir, nil, OnSudo},
		{"diff", "always", "DIFF_ALWAYS", "use --diff", is(true), none},
	}
}

func is(want bool) func(value.Node) bool {
	return func(n value.Node) bool { value, _ := value.ParseBool(n.Text); return value == want }
}

func otherThan(usual ...string) func(value.Node) bool {
	return func(n value.Node) bool { return !slices.Contains(usual, builtin(n.Text)) }
}

// otherSet takes the usual names in sorted order.
func otherSet(usual ...string) func(value.Node) bool {
	return func(n value.Node) bool {
		names := configList(n.Text)
		for i, name := range names {
			names[i] = builtin(name)
		}
		slices.Sort(names)
		return !slices.Equal(names, usual)
	}
}

func hasArguments(n value.Node) bool { return len(strings.Fields(n.Text)) > 1 }

// find returns the setting and its name, if it has a value that matters.
func (u ignoredSetting) find(written map[configKey]value.Node, getenv func(string) string) (value.Node, string, bool) {
	n, key, ok := option{sections: u.sections, key: u.key, variables: u.variables}.find(written, getenv)
	return n, key, ok && (u.matters == nil || u.matters(n))
}

// warnOfIgnored names each such setting that has a value that matters.
func (r Reader) warnOfIgnored(written map[configKey]value.Node, settings []ignoredSetting) {
	for _, u := range settings {
		if n, key, ok := u.find(written, r.Getenv); ok {
			r.warn(warning.IgnoredSetting, n.Place, "%s has no effect: %s", key, u.instead)
		}
	}
}

const (
	useAgent        = "add the key to your SSH agent, or use -o PKCS11Provider with hrun_ssh_client=system"
	useChdir        = "give the commands that need it the argument chdir"
	useProxyCommand = "use -o ProxyCommand in ansible_ssh_common_args"
)

// IgnoredVariable is a connection variable that hrun does not honor.
type IgnoredVariable struct {
	Instead string // what hrun does, or what to use
	Matters func(value string) bool
}

// IgnoredVariables holds them by name.
var IgnoredVariables = map[string]IgnoredVariable{
	"ansible_ssh_pkcs11_provider":    {useAgent, notEmpty},
	"ansible_sudo_chdir":             {useChdir, notEmpty},
	"ansible_paramiko_proxy_command": {useProxyCommand, notEmpty},
}

func notEmpty(value string) bool { return value != "" }
