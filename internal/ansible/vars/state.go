package vars

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// State is what the tasks so far have set for one host. It is immutable, and cheap to copy
// and to extend. The zero value is empty.
type State struct {
	facts    *tree[any] // by the name that their module gave them
	included *tree[*inclusion]
	set      *tree[any]
	unknown  string // the step that may have defined any name
	replaced string // the step that may have included any variable
	lacking  string // what alone has the other facts
	connects bool   // included or set may have a connection variable

	variants variants

	analyzed *ledger // nil outside an [Analysis]

	edits *[]Edit // if not nil, changes are only listed here; see [Record]
}

// inclusion is a variable from include_vars, after those that it replaces or merges with.
type inclusion struct {
	node    value.Node
	earlier *inclusion
}

// WithFacts adds a module's ansible_facts.
func (s State) WithFacts(facts *jinja.Dict) State {
	if s.edits != nil {
		return s.record(Edit{Kind: EditFacts, Value: facts})
	}
	for key, v := range facts.All {
		if name, ok := key.(string); ok {
			s.facts = s.facts.with(name, v)
		}
	}
	s.variants = s.variants.withoutFacts(func(name string) bool {
		_, replaced := facts.Lookup(name)
		return replaced
	})
	return s
}

// WithoutFacts removes the facts. It keeps what set_fact has set.
func (s State) WithoutFacts() State {
	if s.edits != nil {
		return s.record(Edit{Kind: EditWithoutFacts})
	}
	s.variants = s.variants.withoutFacts(func(string) bool { return true })
	s.facts = nil
	if s.analyzed != nil {
		return s.WithUnknownFacts("")
	}
	return s
}

// WithSomeFacts makes the facts that the state lacks unknown, as on a simulated host.
func (s State) WithSomeFacts(cause string) State {
	s.lacking = cause
	return s
}

// Gathered reports whether setup has added facts.
func (s State) Gathered() bool {
	_, ok := s.facts.get("module_setup")
	return ok
}

// WithIncluded adds the variables of include_vars, which are evaluated when they are used.
func (s State) WithIncluded(mapping value.Node) State {
	if s.edits != nil {
		return s.record(Edit{Kind: EditIncluded, Value: mapping})
	}
	for _, e := range mapping.Pairs {
		in := &inclusion{node: e.Value}
		if e.Value.Kind == value.Mapping {
			in.earlier, _ = s.included.get(e.Key)
		}
		s.included, s.connects = s.included.with(e.Key, in), s.connects || value.IsConnectionVariable(e.Key)
	}
	if s.analyzed != nil {
		s.analyzed = s.analyzed.withIncluded(mapping)
	}
	return s
}

// WithSet adds a final value, as set_fact and register do. It may be or hold [jinja.Unknown].
func (s State) WithSet(name string, v any) State {
	if s.edits != nil {
		return s.record(Edit{Kind: EditSet, Name: name, Value: v})
	}
	s.set, s.connects = s.set.with(name, v), s.connects || value.IsConnectionVariable(name)
	s.variants = s.variants.withoutSet(name)
	if s.analyzed != nil {
		s.analyzed = s.analyzed.withSet(name, v)
	}
	return s
}

// Set returns a value that [State.WithSet] has added.
func (s State) Set(name string) (any, bool) { return s.set.get(name) }

// Values returns the values of all facts, and of all variables that [State.WithSet] has added.
func (s State) Values() (all []any) {
	for _, t := range []*tree[any]{s.facts, s.set} {
		for _, name := range t.names(nil) {
			v, _ := t.get(name)
			all = append(all, v)
		}
	}
	return all
}

// WithUnknownNames makes every undefined name unknown, because a step that may define any
// name is waiting.
func (s State) WithUnknownNames(cause string) State {
	if s.edits != nil {
		return s.record(Edit{Kind: EditUnknownNames, Name: cause})
	}
	if s.unknown == "" {
		s.unknown = cause
	}
	return s
}

// WithUnknownFile is like [State.WithUnknownNames] for an include_vars. The variables that it
// would override are unknown, too.
func (s State) WithUnknownFile(cause string) State {
	if s.edits != nil {
		return s.record(Edit{Kind: EditUnknownFile, Name: cause})
	}
	s.replaced = cause
	return s.WithUnknownNames(cause)
}

// WithUnknownTasks is like [State.WithUnknownFile] for tasks that may do anything. The facts, and
// what is already set, are unknown too.
func (s State) WithUnknownTasks(cause string) State {
	if s.edits != nil {
		return s.record(Edit{Kind: EditUnknownTasks, Name: cause})
	}
	for _, all := range []**tree[any]{&s.set, &s.facts} {
		for _, name := range (*all).names(nil) {
			if !value.IsConnectionVariable(name) {
				*all = (*all).with(name, jinja.Unknown{Cause: cause})
			}
		}
	}
	return s.WithUnknownFile(cause)
}

// missing returns what stands for a name that is not set.
func (s State) missing() any {
	if s.unknown != "" {
		return jinja.Unknown{Cause: s.unknown}
	}
	return jinja.Undefined{}
}

// injected returns a fact that is also a variable. A host must not decide how it is reached,
// or what runs on the control node, so those with the name of a setting are not.
func (r *Run) injected(s State, name string) (any, bool) {
	if r.config.Playbook.NoInjectedFacts && name != "ansible_local" {
		return nil, false
	}
	v, ok := s.facts.get(name)
	if l := s.analyzed; l != nil && l.facts != "" && (ok && strings.HasPrefix(name, factPrefix) || usualFact().MatchString(name)) {
		v, ok = jinja.Unknown{Cause: l.facts}, true
	}
	if ok && r.isSetting(name) {
		return nil, false
	}
	return v, ok
}

func (r *Run) isSetting(name string) bool {
	return slices.Contains(r.settings, name) || isPluginSetting(name) || strings.HasPrefix(name, "hrun_") || strings.HasPrefix(name, "ansible_become") ||
		strings.HasPrefix(name, "ansible_") && strings.HasSuffix(name, "_interpreter")
}

// isPluginSetting reports whether a variable decides which program or module runs, where Ansible
// puts a module's files, who can read them, or how one of its plugins connects.
func isPluginSetting(name string) bool {
	switch name {
	case "ansible_remote_tmp", "ansible_async_dir", "ansible_system_tmpdirs", "ansible_admin_users", "ansible_common_remote_group",
		"ansible_shell_allow_world_readable_temp", "ansible_module_compression",
		"ansible_shell_executable", "ansible_shell_type", "ansible_facts_modules", "ansible_network_os", "ansible_package_use":
		return true
	}
	return strings.HasPrefix(name, "ansible_paramiko_") || strings.HasPrefix(name, "ansible_lookup_url_")
}

// facts is the variable ansible_facts, whose keys lack the prefix.
type facts struct {
	State
	view *View
}

const factPrefix = "ansible_"

func factKey(name string) string {
	if name == "ansible_local" {
		return name
	}
	return strings.TrimPrefix(name, factPrefix)
}

func (f facts) Keys() ([]any, error) {
	s, err := f.view.withFacts(f.State)
	if err != nil {
		return nil, err
	}
	if s.unknown != "" {
		return nil, jinja.Unknown{Cause: s.unknown}
	}
	if err := f.view.refuseMissingFact(s, ""); err != nil && s.lacking == "" {
		return nil, err
	}
	names := s.facts.names(nil)
	for i, name := range names {
		names[i] = factKey(name)
	}
	slices.Sort(names)
	return listOf(slices.Compact(names)), nil
}

func (f facts) Get(key any) (_ any, err error) {
	f.State, err = f.view.withFacts(f.State)
	if err != nil {
		return nil, err
	}
	wanted, _ := key.(string)
	f.view.ControlNode().Log.NoteFact(wanted)
	f.view.task.marks |= marksByName(factPrefix + wanted)
	for _, name := range []string{factPrefix + wanted, wanted} {
		if v, ok := f.facts.get(name); ok && factKey(name) == wanted {
			return known(v)
		}
	}
	if f.lacking != "" {
		return nil, jinja.Unknown{Cause: f.lacking}
	}
	if err := f.view.refuseMissingFact(f.State, wanted); err != nil && f.unknown == "" {
		return nil, err
	}
	f.view.noteMissing(wanted, true)
	f.view.noteMissing(factPrefix+wanted, true)
	return known(f.missing())
}

// known turns an unknown value into an error.
func known(v any) (any, error) {
	if u, ok := v.(jinja.Unknown); ok {
		return nil, u
	}
	return v, nil
}

func listOf(names []string) []any {
	list := make([]any, len(names))
	for i, name := range names {
		list[i] = name
	}
	return list
}
