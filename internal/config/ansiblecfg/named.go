package ansiblecfg

import (
	"strconv"

	"github.com/hrun-dev/hrun/internal/value"
)

// named is a setting as ansible-config names it.
type named struct {
	section, key, variable string // as in [option]
	fallback               string // as it would be written; empty for none
	parse                  func(value.Node) (any, error)
}

func untyped[T any](parse func(value.Node) (T, error)) func(value.Node) (any, error) {
	return func(n value.Node) (any, error) { return parse(n) }
}

func namedSettings(home string) map[string]named {
	const all, become = "defaults", "privilege_escalation"
	text, flag, path, paths := untyped(configText), untyped(configBool), untyped(configPath), untyped(configPaths(":"))
	number := func(n value.Node) (any, error) { return strconv.Atoi(n.Text) }
	return map[string]named{
		"COLLECTIONS_PATHS":           {all, "collections_path", "COLLECTIONS_PATH", home + "/collections:/usr/share/ansible/collections", paths},
		"DEFAULT_BECOME":              {become, "become", "BECOME", "false", flag},
		"DEFAULT_BECOME_METHOD":       {become, "become_method", "BECOME_METHOD", "sudo", text},
		"DEFAULT_BECOME_USER":         {become, "become_user", "BECOME_USER", "root", text},
		"DEFAULT_FORCE_HANDLERS":      {all, "force_handlers", "FORCE_HANDLERS", "false", flag},
		"DEFAULT_FORKS":               {all, "forks", "FORKS", "5", number},
		"DEFAULT_GATHERING":           {all, "gathering", "GATHERING", "implicit", text},
		"DEFAULT_HASH_BEHAVIOUR":      {all, "hash_behaviour", "HASH_BEHAVIOUR", "replace", text},
		"DEFAULT_HOST_LIST":           {all, "inventory", "INVENTORY", "/etc/ansible/hosts", untyped(configPaths(","))},
		"DEFAULT_MODULE_PATH":         {all, "library", "LIBRARY", home + "/plugins/modules:/usr/share/ansible/plugins/modules", paths},
		"DEFAULT_NO_LOG":              {all, "no_log", "NO_LOG", "false", flag},
		"DEFAULT_PRIVATE_KEY_FILE":    {all, "private_key_file", "PRIVATE_KEY_FILE", "", path},
		"DEFAULT_PRIVATE_ROLE_VARS":   {all, "private_role_vars", "PRIVATE_ROLE_VARS", "false", flag},
		"DEFAULT_REMOTE_PORT":         {all, "remote_port", "REMOTE_PORT", "", number},
		"DEFAULT_REMOTE_USER":         {all, "remote_user", "REMOTE_USER", "", text},
		"DEFAULT_ROLES_PATH":          {all, "roles_path", "ROLES_PATH", home + "/roles:/usr/share/ansible/roles:/etc/ansible/roles", paths},
		"DEFAULT_STRATEGY":            {all, "strategy", "STRATEGY", "linear", text},
		"DEFAULT_TIMEOUT":             {all, "timeout", "TIMEOUT", "10", number},
		"DEFAULT_TRANSPORT":           {all, "transport", "TRANSPORT", "ssh", text},
		"DEFAULT_VAULT_PASSWORD_FILE": {all, "vault_password_file", "VAULT_PASSWORD_FILE", "", path},
		"ERROR_ON_MISSING_HANDLER":    {all, "error_on_missing_handler", "ERROR_ON_MISSING_HANDLER", "true", flag},
		"HOST_KEY_CHECKING":           {all, "host_key_checking", "HOST_KEY_CHECKING", "true", flag},
		"INJECT_FACTS_AS_VARS":        {all, "inject_facts_as_vars", "INJECT_FACT_VARS", "true", flag},
		"TASK_TIMEOUT":                {all, "task_timeout", "TASK_TIMEOUT", "0", number},
	}
}

// Named returns a setting such as DEFAULT_FORKS from the environment, from an ansible.cfg
// unless file is empty, or else its default, which may be nil. Flags do not count.
func (r Reader) Named(file, name string) (v any, known bool, err error) {
	written, err := r.readConfigFile(file)
	home := "~/.ansible"
	if n, _, set := (option{sections: "defaults", key: "home", variables: "HOME"}).find(written, r.Getenv); set {
		home, _ = configPath(n)
	}
	s, known := namedSettings(home)[name]
	if !known {
		return nil, false, nil
	} else if err != nil {
		return nil, true, err
	}
	n, _, set := option{sections: s.section, key: s.key, variables: s.variable}.find(written, r.Getenv)
	if !set {
		n = value.Node{Text: s.fallback}
	}
	if n.Text == "" {
		return nil, true, nil
	}
	if v, err = s.parse(n); err != nil {
		return nil, true, n.Place.Errorf("%s: %w", s.key, err)
	}
	return v, true, nil
}
