package inventory

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// hostScope is the variables that templates see for a host.
type hostScope struct {
	r    *rendering
	host *Host
}

func (s hostScope) Keys() ([]any, error) {
	return nil, errors.New("the variables of a host can only be read by name")
}

func (s hostScope) Get(key any) (any, error) {
	name, _ := key.(string)
	if value, err := s.special(name); value != nil || err != nil {
		return value, err
	}
	n, ok := s.variable(name)
	if !ok && setAtRunTime(name) { // if it were undefined, a default would replace Ansible's value
		return nil, fmt.Errorf("%s is not available: an inventory has no facts or play variables", name)
	}
	if !ok {
		return jinja.Undefined{}, nil
	}
	n, err := s.r.variable(s.host, name, n)
	switch {
	case err == nil:
		return s.r.value(name, n)
	case !errors.As(err, new(jinja.Undefined)):
		return nil, err
	case s.host != s.r.host: // Ansible has the unevaluated template, so no default applies
		return nil, fmt.Errorf("%v for host %s", err, s.host.Name)
	}
	return jinja.Undefined{Reason: err.Error()}, nil
}

// variable returns a variable as it is written. As in Ansible, the host that is being
// worked on also has its connection settings under all their names.
func (s hostScope) variable(name string) (node, bool) {
	if v, ok := s.host.Vars[name]; ok || s.host != s.r.host {
		v.use()
		return v.node, ok
	}
	reader := variableReader{host: s.host, secrets: s.r.keeper}
	names, fallback := aliasesOf(name), ""
	v, ok := reader.lookup(names...)
	switch names[0] {
	case "ansible_host":
		fallback = s.host.Name
	case "ansible_connection":
		fallback = "ssh"
	case "ansible_user":
		fallback = s.r.keeper.from.User
		ok = ok && (fallback == "" || !v.node.place.config)
	}
	if ok {
		return v.node, true
	}
	return node{kind: verbatim, text: fallback}, fallback != ""
}

// special returns a variable that Ansible derives from the inventory, or nil.
func (s hostScope) special(name string) (any, error) {
	k := s.r.keeper
	switch name {
	case "inventory_hostname":
		s.r.public[s.host.Name] = true
		return s.host.Name, nil
	case "inventory_hostname_short":
		short, _, _ := strings.Cut(s.host.Name, ".")
		return short, nil
	case "group_names":
		if len(s.host.Groups) == 0 {
			return []any{ungrouped}, nil
		}
		return anyOf(s.host.Groups), nil
	case "groups", "hostvars":
		if k.roster == nil {
			return nil, fmt.Errorf("%s: the host belongs to no inventory", name)
		}
		if name == "groups" {
			return k.roster, nil
		}
		return hostVars{s.r}, nil
	case "inventory_file", "inventory_dir", "playbook_dir":
		return s.path(name)
	}
	return nil, nil
}

func (s hostScope) path(name string) (string, error) {
	switch {
	case s.r.keeper.confined:
		return "", fmt.Errorf("%s: %w", name, errConfined)
	case name == "playbook_dir":
		return filepath.Abs(s.r.keeper.playDirs()[0])
	case s.host.file == "":
		return "", fmt.Errorf("%s: the host is not from a file", name)
	case name == "inventory_dir":
		return filepath.Abs(filepath.Dir(s.host.file))
	}
	return filepath.Abs(s.host.file)
}

// hostVars is the variable hostvars.
type hostVars struct{ r *rendering }

func (v hostVars) Keys() ([]any, error) { return anyOf(namesOf(v.r.keeper.roster.hosts)), nil }

func (v hostVars) Get(key any) (any, error) {
	name, _ := key.(string)
	roster := v.r.keeper.roster
	if i, ok := roster.byName[name]; ok {
		return hostScope{v.r, &roster.hosts[i]}, nil
	}
	if name == "localhost" {
		return nil, errors.New("hostvars: there is no implicit localhost; add it to the inventory")
	}
	return jinja.Undefined{}, nil
}

// connectionPrefix matches the variables of Ansible's connections, which are not facts.
var connectionPrefix = regexp.MustCompile(`^ansible_(become|sudo|winrm|paramiko|private_key|shell|network_os|python_interpreter)`)

// setAtRunTime reports whether Ansible may define a variable once a play runs.
func setAtRunTime(name string) bool {
	if strings.HasPrefix(name, "ansible_") {
		return !slices.Contains(connectionVariables, name) && !connectionPrefix.MatchString(name)
	}
	return slices.Contains([]string{"play_hosts", "role_name", "role_names", "role_path", "vars", "environment", "discovered_interpreter_python"}, name)
}
