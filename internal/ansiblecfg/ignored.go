package ansiblecfg

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/warning"
)

// ignoredSetting is a setting that decides which hosts, user or values Ansible works with, and
// that hrun does not honor.
type ignoredSetting struct {
	sections, key, variables string // as in [option]

	instead string                  // what hrun does, or what to use
	matters func(n value.Node) bool // nil if every value does
}

// NoVarsPlugins is the warning about vars plugins.
const NoVarsPlugins = "hrun runs no vars plugins, and reads only group_vars and host_vars"

func ignoredSettings() []ignoredSetting {
	const (
		paramiko = "paramiko_connection"
		order    = "all_inventory, groups_inventory, all_plugins_inventory, all_plugins_play, groups_plugins_inventory, groups_plugins_play"
		varsDirs = "hrun reads group_vars and host_vars beside a playbook or, for a recipe, in its directory and the working directory"
		formats  = "hrun reads .yml, .yaml and .json as YAML"
	)
	like := func(variable string) func(value.Node) bool {
		return func(n value.Node) bool { return IgnoredVariables[variable].Matters(n.Text) }
	}
	other := func(usual string) func(value.Node) bool {
		return func(n value.Node) bool { return !slices.Equal(configList(n.Text), configList(usual)) }
	}
	otherSet := func(usual ...string) func(value.Node) bool {
		return func(n value.Node) bool {
			names := configList(n.Text)
			for i, name := range names {
				names[i] = builtin(name)
			}
			slices.Sort(names)
			return !slices.Equal(names, usual)
		}
	}
	return []ignoredSetting{
		{"defaults", "su", "SU", "set become_method = su under [privilege_escalation]", is(true)},
		{"ssh_connection", "ssh_executable", "SSH_EXECUTABLE", onlySSH, like("ansible_ssh_executable")},
		{"ssh_connection", "pkcs11_provider", "PKCS11_PROVIDER", useAgent, nil},
		{paramiko, "remote_user", "PARAMIKO_REMOTE_USER", "set it under [defaults]", nil},
		{paramiko, "remote_port", "REMOTE_PARAMIKO_PORT", "set it under [defaults]", nil},
		{paramiko, "private_key_file", "PARAMIKO_PRIVATE_KEY_FILE", "set it under [defaults]", nil},
		{paramiko, "host_key_checking", "PARAMIKO_HOST_KEY_CHECKING", "set it under [defaults]", nil},
		{paramiko, "proxy_command", "PARAMIKO_PROXY_COMMAND", useProxyCommand, nil},
		{"defaults", "any_errors_fatal", "ANY_ERRORS_FATAL", "use --max-fail-percentage 0, or the keyword in a playbook", is(true)},
		{"tags", "run", "RUN_TAGS", "use --tags", other("all")},
		{"tags", "skip", "SKIP_TAGS", "use --skip-tags", other("never")},
		{"defaults", "playbook_dir", "PLAYBOOK_DIR", varsDirs, nil},
		{"defaults", "playbook_vars_root", "PLAYBOOK_VARS_ROOT", varsDirs, other("top")},
		{"defaults", "precedence", "PRECEDENCE", "hrun has a fixed order of variables", other(order)},
		{"defaults", "vars_plugins_enabled", "VARS_ENABLED", NoVarsPlugins, otherSet("host_group_vars")},
		{"defaults", "vars_plugins", "VARS_PLUGINS", NoVarsPlugins, func(n value.Node) bool {
			dirs, _ := configPaths(":")(n)
			return slices.ContainsFunc(dirs, HasPlugins)
		}},
		{"defaults", "yaml_valid_extensions", "YAML_FILENAME_EXT", formats, otherSet(".json", ".yaml", ".yml")},
		{"inventory_plugin_yaml", "yaml_valid_extensions", "INVENTORY_PLUGIN_EXTS", formats, otherSet(".json", ".yaml", ".yml")},
		{"defaults", "error_on_undefined_vars", "ERROR_ON_UNDEFINED_VARS", "an undefined variable is always an error", is(false)},
		{"defaults", "allow_unsafe_lookups", "", "the result of a lookup is never a template", is(true)},
		{"defaults", "null_representation", "NULL_REPRESENTATION", "templates treat null as Ansible does by default", nil},
		{"jinja2", "dont_type_filters", "STRING_TYPE_FILTERS", "templates convert text as Ansible does by default", otherSet("json", "ppretty", "string", "to_json", "to_nice_json", "to_nice_yaml", "to_yaml")},
	}
}

func is(want bool) func(value.Node) bool {
	return func(n value.Node) bool { value, _ := value.ParseBool(n.Text); return value == want }
}

// warnOfIgnored names each such setting that has a value that matters.
func (r Reader) warnOfIgnored(written map[configKey]value.Node, settings []ignoredSetting) {
	for _, u := range settings {
		n, key, ok := option{sections: u.sections, key: u.key, variables: u.variables}.find(written, r.Getenv)
		if ok && (u.matters == nil || u.matters(n)) {
			r.warn(warning.IgnoredSetting, n.Place, "%s has no effect: %s", key, u.instead)
		}
	}
}

// HasPlugins reports whether a directory contains Python files.
func HasPlugins(dir string) bool {
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return filepath.Ext(e.Name()) == ".py" })
}

const (
	onlySSH         = "only ssh is supported"
	useAgent        = "add the key to your SSH agent"
	useProxyCommand = "use -o ProxyCommand in ansible_ssh_common_args"
)

// IgnoredVariable is a connection variable that hrun does not honor.
type IgnoredVariable struct {
	Instead string // what hrun does, or what to use
	Matters func(value string) bool
}

// IgnoredVariables holds them by name.
var IgnoredVariables = map[string]IgnoredVariable{
	"ansible_ssh_executable":         {onlySSH, otherProgram("ssh")},
	"ansible_ssh_pkcs11_provider":    {useAgent, notEmpty},
	"ansible_paramiko_proxy_command": {useProxyCommand, notEmpty},
}

func notEmpty(value string) bool { return value != "" }

func otherProgram(name string) func(string) bool {
	return func(command string) bool {
		words := strings.Fields(command)
		return len(words) > 0 && filepath.Base(words[0]) != name
	}
}
