package vars

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Analysis is a walk through a playbook that runs nothing, to learn where each value comes from.
// Its views run no lookup with effects. They keep the definitions that a run would forget, and
// also those that only some runs have: a variable is unknown where one of these may win.
//
// It is not safe for concurrent use.
type Analysis struct {
	// UnknownHosts is what the hosts of the current play depend on, or "". Call Changed after setting it.
	UnknownHosts string

	run    *Run
	update func(host string)

	layers      map[*value.Entry]labeled // by the first entry of a mapping
	added       map[string]*Setter       // by host
	regroupings []regrouping

	versions map[string]int // how often tasks have set each name, on any host
	epoch    int            // counts the changes of facts and groups

	lists  int // how often definitions have been listed
	places map[value.Place]*atPlace

	watched *Watch // nil unless a value is being explained
	reads   *reads // see [View.Reads]
}

// labeled is a mapping of a [Scope].
type labeled struct {
	setter  *Setter
	entries []value.Entry
}

// regrouping is a task that may add hosts to the groups whose names match a pattern.
type regrouping struct{ pattern, cause string }

// Setter is what sets variables: a task, or a part of a playbook.
type Setter struct {
	Level  string      // such as "role defaults"
	Place  value.Place // of a task
	Doubts []Doubt     // why it may not apply
	Hidden bool        // by no_log

	AnyName bool // it is not known which variables it sets

	// For a task that evaluates values once, as set_fact does:
	Written map[string]value.Entry
	View    *View       // in which it does; the variables of its loop are unknown
	Loop    *value.Node // the items; may be nil
	Items   []string    // the variables of that loop
}

// Guard is something that must hold for a task to run. Guards are compared by their address.
type Guard struct {
	Text  string // completes "if"
	Place value.Place
	Holds bool // it has turned out to hold for all tasks from now on
}

// Doubt is a guard that only a run decides.
type Doubt struct {
	*Guard
	Cause string // what it depends on
}

// Analysis turns the run into an analysis. Update is called before the state of a host is read, and
// may publish a newer one.
func (r *Run) Analysis(update func(host string)) *Analysis {
	r.analysis = &Analysis{run: r, update: update, layers: map[*value.Entry]labeled{}, added: map[string]*Setter{}, versions: map[string]int{}}
	r.analysis.places = map[value.Place]*atPlace{}
	return r.analysis
}

// Label says where a mapping of a [Scope] comes from. The mapping may be nil.
func (s *Analysis) Label(mapping *value.Node, o Setter) {
	if mapping != nil && len(mapping.Pairs) > 0 {
		s.layers[&mapping.Pairs[0]] = labeled{&o, mapping.Pairs}
	}
}

// Announce must be called for each change that is, or will be, made to the state of any host.
func (s *Analysis) Announce(change func(State) State) {
	changed := change(State{}.By(&Setter{}))
	names := changed.set.names(changed.included.names(nil))
	for _, name := range names {
		s.versions[name]++
	}
	if len(names) == 0 || changed.facts != nil {
		s.epoch++
	}
}

// Changed says that the inventory, or a file of the control node, has changed.
func (s *Analysis) Changed() { s.epoch++ }

// MayRegroup makes the groups whose names match a pattern of [path.Match] unknown.
func (s *Analysis) MayRegroup(pattern, cause string) {
	if !slices.ContainsFunc(s.regroupings, func(r regrouping) bool { return r.pattern == pattern }) {
		s.regroupings, s.epoch = append(s.regroupings, regrouping{pattern, cause}), s.epoch+1
	}
}

// Regrouping returns what the members of a group depend on, or "" if they are known.
func (s *Analysis) Regrouping(group string) string { return causeFor(s.regroupings, group) }

func causeFor(all []regrouping, group string) string {
	for _, r := range all {
		if matches, _ := path.Match(r.pattern, group); matches && (group != "all" || r.pattern == group) {
			return r.cause
		}
	}
	return ""
}

// sameGroups returns a [jinja.Unknown] if any group is unknown. The analysis may be nil.
func (s *Analysis) sameGroups() error {
	if s == nil || len(s.regroupings) == 0 {
		return nil
	}
	return jinja.Unknown{Cause: s.regroupings[0].cause}
}

// membership returns [jinja.Environment.Contains], or nil. Playbooks often ask whether a group is
// among group_names, and one group that is in doubt must not leave all of that open.
func (v *View) membership() func(string, any) (found, decided bool) {
	joins := v.state.ledger().joins
	if len(joins) == 0 {
		return nil
	}
	return func(variable string, item any) (found, decided bool) {
		group, ok := asText(item)
		if variable != "group_names" || !ok || group == "ungrouped" || v.sameGroups() != nil {
			return false, false
		}
		found = slices.Contains(v.host.Groups, group)
		return found, found || causeFor(joins, group) == ""
	}
}

// LabelHost says which task has added variables to a host.
func (s *Analysis) LabelHost(host string, by Setter) { s.added[host] = &by }

// GroupVars returns the variables of the groups whose names match a pattern of [path.Match].
func (s *Analysis) GroupVars(pattern string) (map[string]value.Layer, error) {
	return s.run.roster.GroupVars(pattern)
}

// Names returns the sorted names that a host has in the inventory, or that the playbook has defined so far.
func (s *Analysis) Names(host string) []string {
	names, _ := s.run.View(host, s.run.State(host), Scope{}).names("")
	names = slices.AppendSeq(names, maps.Keys(s.versions))
	for _, l := range s.layers {
		for _, e := range l.entries {
			names = append(names, e.Key)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Roster returns the inventory as the tasks so far have left it.
func (s *Analysis) Roster() roster.Roster[inventory.Host] { return s.run.roster }

// Listed reports whether the inventory has a host by now, and returns the names of all hosts.
func (s *Analysis) Listed(host string) (all []string, listed bool) {
	for _, name := range s.run.roster.Names() {
		all = append(all, name.(string))
	}
	return all, slices.Contains(all, host)
}

// analyzedMagic returns those of Ansible's own variables that an analysis does not know, or only in part.
func (v *View) analyzedMagic(name string) (any, bool) {
	switch {
	case name == "groups":
		return analyzedGroups{groups{v.run.roster}, v}, true
	case name == "group_names" && len(v.state.ledger().joins) > 0:
		return jinja.Unknown{Cause: v.state.ledger().joins[0].cause}, true
	case name == "ansible_play_hosts_all" && v.run.analysis.UnknownHosts != "":
		return jinja.Unknown{Cause: v.run.analysis.UnknownHosts}, true
	case name == "ansible_forks":
		return jinja.Unknown{Cause: "the command line"}, true
	case name == "ansible_facts" && v.state.ledger().facts != "":
		return jinja.Unknown{Cause: v.state.ledger().facts}, true
	}
	return nil, false
}

// analyzedGroups is the variable groups, of which some may be unknown.
type analyzedGroups struct {
	groups
	view *View
}

func (g analyzedGroups) Keys() ([]any, error) {
	return g.roster.Groups(), g.view.run.analysis.sameGroups()
}

func (g analyzedGroups) Get(key any) (any, error) {
	name, _ := key.(string)
	if cause := g.view.run.analysis.Regrouping(name); cause != "" {
		return nil, jinja.Unknown{Cause: cause}
	}
	return g.groups.Get(key)
}

// usualFact matches the facts that override a variable of the same name. Others have names that
// depend on the host, such as those of its interfaces.
var usualFact = lazyregexp.New(`^(module_setup|gather_subset|ansible_(all_ipv[46]_addresses|architecture|date_time|default_ipv[46]|devices|` +
	`distribution(_(major_version|release|version))?|dns|domain|env|fqdn|hostname|interfaces|kernel|local|lsb|machine|machine_id|memtotal_mb|` +
	`mounts|nodename|os_family|pkg_mgr|processor_(cores|count|vcpus)|python|python_version|selinux|service_mgr|system|user_(dir|gid|id|uid)|` +
	`virtualization_(role|type)))$`)

// mayBeFact reports whether a name that nothing defines may be among the facts that an analysis lacks.
func (v *View) mayBeFact(name string) bool {
	if v.state.ledger().facts == "" || v.run.config.Playbook.NoInjectedFacts || v.run.isSetting(name) {
		return false
	}
	return slices.ContainsFunc([]string{factPrefix, "facter_", "ohai_"}, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) &&
		!ofPlaybooks().MatchString(name)
}

// ofPlaybooks matches those of Ansible's own variables that are only defined in some places.
var ofPlaybooks = lazyregexp.New(`^ansible_(limit|loop|loop_var|index_var|managed|collection_name|delegated_vars|(role|parent_role|failed|ssh)_\w+)$`)
