package vars

import (
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Playbooks guard what they read with "is defined" or a default. So where Ansible has a value and
// hrun has none, an expression does not fail, but takes another branch. This file warns of that.

// noteMissing is told of a variable or a fact that is not set.
func (v *View) noteMissing(name string, isFact bool) {
	if v.at != nil && v.host.Name != "" && (v.lacksFact(name) || !isFact && !v.foreign && v.lacksVariable(name)) {
		v.warnMissing(*v.at, name)
	}
}

func (v *View) warnMissing(at value.Place, what string) {
	v.warn(warning.MissingValue, at, "%s is undefined here, but Ansible may define it", what)
}

// lacksFact reports whether Ansible would have a fact from the Python that runs its modules.
func (v *View) lacksFact(name string) bool {
	has := func(fact string) bool {
		_, ok := v.state.facts.get(fact)
		return ok
	}
	switch name {
	case "ansible_python", "ansible_python_version":
		return v.state.Gathered() && has("ansible_system") && !has("ansible_python_version")
	case "discovered_interpreter_python": // any module discovers it, not only setup
		_, chosen := v.declared("ansible_python_interpreter")
		return !chosen && v.listed() && !has(name)
	}
	return false
}

// lacksVariable reports whether a name is one of Ansible's own that describe its internals.
func (v *View) lacksVariable(name string) bool {
	switch name {
	case "role_uuid":
		role, _ := v.magic("role_name")
		return !isMissing(role)
	case "environment", "ansible_current_hosts", "ansible_failed_hosts", "ansible_module_compression", "ansible_shell_executable",
		"ansible_pipelining", "ansible_ssh_pipelining", "ansible_timeout", "ansible_ssh_timeout":
		return true
	}
	return false
}

// gaps lists the mappings in results that lack keys. Results are copied by loops and set_fact, so
// they are recognized by the keys that they do have.
type gaps struct {
	mu    sync.RWMutex
	byKey map[string][]gap
}

type gap struct {
	module, path string // the path to the mapping is empty, or ends in a dot
	has          []string
}

// NoteResult makes expressions warn if they look for one of the keys in a module's result, and do
// not find it. A key may be a path, such as "extract_results.cmd".
func (r *Run) NoteResult(module string, result *jinja.Dict, keys []string) {
	for _, key := range keys {
		path, within := "", result
		for name, rest, nested := strings.Cut(key, "."); nested && within != nil; name, rest, nested = strings.Cut(key, ".") {
			inner, _ := within.Lookup(name)
			within, _ = inner.(*jinja.Dict)
			path, key = path+name+".", rest
		}
		if _, present := within.Lookup(key); within != nil && !present {
			r.gaps.add(key, gap{module, path, ownKeys(within)})
		}
	}
}

func (g *gaps) add(key string, found gap) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.byKey == nil {
		g.byKey = map[string][]gap{}
	}
	if !slices.ContainsFunc(g.byKey[key], func(other gap) bool { return slices.Equal(other.has, found.has) }) {
		g.byKey[key] = append(g.byKey[key], found)
	}
}

// noteAbsent is told of a key that an expression has not found in a mapping.
func (v *View) noteAbsent(at value.Place, of *jinja.Dict, key string) {
	v.run.gaps.mu.RLock()
	candidates := v.run.gaps.byKey[key]
	v.run.gaps.mu.RUnlock()
	if len(candidates) == 0 {
		return
	}
	has := ownKeys(of)
	for _, g := range candidates {
		if len(has) > 0 && slices.Equal(g.has, has) {
			v.warnMissing(at, g.path+key+" in the result of "+g.module)
			return
		}
	}
}

// ownKeys returns the keys of a result in order, without those that a task's keywords add.
func ownKeys(result *jinja.Dict) (keys []string) {
	item, _ := result.Lookup("ansible_loop_var")
	index, _ := result.Lookup("ansible_index_var")
	for key := range result.All {
		switch key {
		case item, index, "ansible_loop_var", "ansible_index_var", "ansible_loop", "attempts", "changed_when_result", "failed_when_result",
			"failed_when_suppressed_exception", "msg", "warnings", "deprecations":
		default:
			name, _ := key.(string)
			keys = append(keys, name)
		}
	}
	slices.Sort(keys)
	return keys
}
