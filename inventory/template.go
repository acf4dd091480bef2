package inventory

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/internal/value/template"
)

// Evaluate returns a variable with its templates evaluated for this host, or the zero
// Value if it is not set. Errors start with a file and line.
func (h Host) Evaluate(variable string) (Value, error) {
	v := h.Vars[variable]
	v.use()
	n, err := h.expand(variable, v.node)
	if err != nil {
		return Value{}, n.Place.Errorf("%s: %w", variable, err)
	}
	v.node = n
	return v, nil
}

// expand evaluates all templates in a node; see [template.Expand].
func (h Host) expand(name string, n value.Node) (value.Node, error) {
	if !n.HasTemplate() { // the common case, without a copy of the host
		return n, nil
	}
	return h.scope().Expand(name, n)
}

// scope is a host as templates and the decoder see it.
type scope struct {
	host    *Host
	current *Host // for which the value is used; hostvars has other copies
}

func (h Host) scope() scope {
	h.env = h.environment()
	return scope{&h, &h}
}

func (s scope) Expand(name string, n value.Node) (value.Node, error) {
	env := s.current.env
	return template.Expand(s, name, n, template.Options{Resolver: &env.Resolver, Native: env.from.Config.defaults.Native})
}

func (s scope) Open(n value.Node) (value.Node, error) { return s.current.env.Open(n) }

func (s scope) Declared(name string) (value.Node, bool) {
	v, ok := s.host.Vars[name]
	v.use()
	return v.node, ok
}

func (s scope) Variables(r *template.Rendering) jinja.Mapping {
	return hostVariables{r, s.current.env, s.host, s.current}
}

// hostVariables is the variables that templates see for a host.
type hostVariables struct {
	r             *template.Rendering
	env           *environment
	host, current *Host // as in [scope]
}

func (s hostVariables) Keys() ([]any, error) {
	return nil, errors.New("the variables of a host can only be read by name")
}

func (s hostVariables) Get(key any) (any, error) {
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
	n, err := s.r.Expand(scope{s.host, s.current}, name, n)
	switch {
	case err == nil:
		return s.r.Convert(name, n)
	case !errors.As(err, new(jinja.Undefined)):
		return nil, err
	case s.host != s.current: // Ansible has the unevaluated template, so no default applies
		return nil, fmt.Errorf("%v for host %s", err, s.host.Name)
	}
	return jinja.Undefined{Reason: err.Error()}, nil
}

// variable returns a variable as it is written. As in Ansible, the host that is being
// worked on also has its connection settings under all their names.
func (s hostVariables) variable(name string) (value.Node, bool) {
	if v, ok := s.host.Vars[name]; ok || s.host != s.current {
		v.use()
		return v.node, ok
	}
	reader := variableReader{host: s.host, env: s.env}
	names, fallback := aliasesOf(name), ""
	v, ok := reader.lookup(names...)
	switch names[0] {
	case "ansible_host":
		fallback = s.host.Name
	case "ansible_connection":
		fallback = "ssh"
	case "ansible_user":
		fallback = s.env.from.User
		ok = ok && (fallback == "" || !v.node.Place.Config)
	}
	if ok {
		return v.node, true
	}
	return value.Node{Kind: value.Verbatim, Text: fallback}, fallback != ""
}

// special returns a variable that Ansible derives from the inventory, or nil.
func (s hostVariables) special(name string) (any, error) {
	switch name {
	case "inventory_hostname":
		s.r.MarkPublic(s.host.Name)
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
		if s.env.order == nil {
			return nil, fmt.Errorf("%s: the host belongs to no inventory", name)
		}
		if name == "groups" {
			return s.env.order, nil
		}
		return hostVars{s}, nil
	case "inventory_file", "inventory_dir", "playbook_dir":
		return s.path(name)
	}
	return nil, nil
}

func (s hostVariables) path(name string) (string, error) {
	switch {
	case s.env.Confined:
		return "", fmt.Errorf("%s: %w", name, source.ErrConfined)
	case name == "playbook_dir":
		return filepath.Abs(s.env.PlayDirs()[0])
	case s.host.file == "":
		return "", fmt.Errorf("%s: the host is not from a file", name)
	case name == "inventory_dir":
		return filepath.Abs(filepath.Dir(s.host.file))
	}
	return filepath.Abs(s.host.file)
}

// hostVars is the variable hostvars.
type hostVars struct{ of hostVariables }

func (v hostVars) Keys() ([]any, error) { return anyOf(namesOf(v.of.env.order.hosts)), nil }

func (v hostVars) Get(key any) (any, error) {
	name, _ := key.(string)
	order := v.of.env.order
	if i, ok := order.byName[name]; ok {
		return hostVariables{v.of.r, v.of.env, &order.hosts[i], v.of.current}, nil
	}
	if name == "localhost" {
		return nil, errors.New("hostvars: there is no implicit localhost; add it to the inventory")
	}
	return jinja.Undefined{}, nil
}

// connectionPrefix matches the variables of Ansible's connections, which are not facts.
var connectionPrefix = lazyregexp.New(`^ansible_(become|sudo|winrm|paramiko|private_key|shell|network_os|python_interpreter)`)

// setAtRunTime reports whether Ansible may define a variable once a play runs.
func setAtRunTime(name string) bool {
	if strings.HasPrefix(name, "ansible_") {
		return !slices.Contains(connectionVariables, name) && !connectionPrefix().MatchString(name)
	}
	return slices.Contains([]string{"play_hosts", "role_name", "role_names", "role_path", "vars", "environment", "discovered_interpreter_python"}, name)
}
