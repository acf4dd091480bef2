package vars

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// plugin returns the filter or the test in Python that a name stands for, or nil.
func (v *View) plugin(at value.Place, name string, isTest, builtin bool) (jinja.Plugin, error) {
	b, k := v.run.options.Bridge, plugins.Filter
	if isTest {
		k = plugins.Test
	}
	if b == nil {
		return nil, nil
	}
	if builtin {
		if own, err := b.Overrides(v.run.options.Context, k, name, !v.ahead, PluginScope{View: v, Place: at}); !own {
			return nil, err
		}
	} else if _, may, err := b.Locate(k, name, nil); !may {
		if err != nil {
			err = fmt.Errorf("hrun does not implement it, so it %w", err)
		}
		return nil, err
	}
	return func(subject any, positional []any, named *jinja.Dict) (any, error) {
		if v.ahead && v.root.scope.Frozen == nil {
			return nil, jinja.Unknown{Cause: "the " + string(k) + " " + name}
		}
		if v.wary {
			return nil, errDeferred
		}
		return v.callPlugin(at, bridge.Evaluation{Kind: k, Name: name, Subject: subject, Positional: positional, Named: named})
	}, nil
}

func (v *View) callPlugin(at value.Place, e bridge.Evaluation) (any, error) {
	if record := v.volatiles(at); record != nil && strings.Contains(e.Name, "random") { // such as random_mac
		v.read.data = true
		return record(e.Name, func() (any, error) { return v.unrecorded().bridged(at, e) })
	}
	return v.bridged(at, e)
}

// bridgesLookup reports whether a lookup is one in Python. The error says why it cannot be.
func (v *View) bridgesLookup(name string) (bool, error) {
	b := v.run.options.Bridge
	if b == nil || lookup.Exists(name) && b.Own(plugins.Lookup, name) == "" {
		return false, nil
	}
	_, may, err := b.Locate(plugins.Lookup, name, nil)
	if err != nil {
		err = fmt.Errorf("the lookup %s %w", name, err)
	}
	return may, err
}

// hasAnsible reports whether plugins in Python can run.
func (v *View) hasAnsible() bool {
	if v.run.options.Bridge == nil {
		return false
	}
	_, err := v.run.options.Bridge.Core()
	return err == nil
}

// bridgedLookup runs a lookup in Python.
func (v *View) bridgedLookup(at value.Place, name string, terms []any, options *jinja.Dict) ([]any, error) {
	got, err := v.bridged(at, bridge.Evaluation{Kind: plugins.Lookup, Name: name, Positional: terms, Named: options})
	if err != nil {
		return nil, fmt.Errorf("lookup %s: %w", name, err)
	}
	if found, ok := jinja.List(got); ok {
		return found, nil
	}
	return []any{got}, nil
}

func (v *View) bridged(at value.Place, e bridge.Evaluation) (any, error) {
	switch {
	case v.run.resolver.Confined:
		return nil, source.ErrConfined
	case v.run.resolver.Distrusts(at):
		return nil, source.Untrusted("use a plugin in Python")
	}
	v.read.data = true
	frozen := v.root.scope.Frozen
	inputs := &pluginInputs{PluginScope: PluginScope{View: v, Place: at}, records: frozen != nil && e.Kind != plugins.Lookup}
	all, err := v.finish([]any{e.Subject, e.Positional, cmp.Or(e.Named, &jinja.Dict{})}, finishing{keepOmit: true, onDemand: inputs})
	if err != nil {
		return nil, err
	}
	parts := all.([]any)
	e.Subject, e.Positional, e.Named = parts[0], parts[1].([]any), parts[2].(*jinja.Dict)
	if text, isText := asText(e.Subject); isText && strings.HasSuffix(e.Name, "mask_secrets") {
		o := v.run.Origin(text)
		e.Secrets = slices.Concat(o.Secrets, o.Generated, o.Inferred)
	}
	evaluate := func() (any, error) {
		return v.run.options.Bridge.Evaluate(v.run.options.Context, e, inputs)
	}
	if !inputs.records {
		return evaluate()
	}
	return frozen.answer(string(e.Kind)+" "+e.Name+" "+argumentKey(parts), v.ahead, inputs, evaluate)
}

// PluginScope is a view as a plugin in Python sees it. It implements [bridge.Scope].
type PluginScope struct {
	View  *View
	Place value.Place // of the call, for warnings
}

// at returns the lazy value at a path of keys.
func (s PluginScope) at(path []string) (got any, err error) {
	got = variables{s.View}
	for _, key := range path {
		m, ok := got.(jinja.Mapping)
		if !ok {
			return jinja.Undefined{}, nil
		}
		if got, err = m.Get(key); err != nil {
			return nil, err
		}
	}
	return got, nil
}

// Variable returns the final value at a path of keys, and whether it is defined.
func (s PluginScope) Variable(path []string) (any, bool, error) {
	got, err := s.at(path)
	if errors.As(err, new(jinja.Unknown)) && len(path) > 0 && isSetting(path[len(path)-1]) && !s.declares(path) || err == nil && isMissing(got) {
		return nil, false, nil
	}
	if err == nil {
		got, err = s.View.finish(got, finishing{})
	}
	return got, err == nil, err
}

// isSetting reports whether Ansible may read a variable for any task, to see if it is set. Such
// a read must not make every task wait for one that may define variables.
func isSetting(name string) bool {
	matched, _ := filepath.Match("*ansible_*", name)
	return matched
}

// declares reports whether the variable at a path has been given a value, even an unknown one.
func (s PluginScope) declares(path []string) bool {
	parent, _ := s.at(path[:len(path)-1])
	of, ok := parent.(variables)
	if !ok {
		return false
	}
	certain := *of.view
	certain.state.replaced = "" // which stands for every name
	_, ok = certain.declared(path[len(path)-1])
	return ok
}

// Names returns the keys of the mapping at a path.
func (s PluginScope) Names(path []string) (names []string, err error) {
	got, err := s.at(path)
	m, ok := got.(jinja.Mapping)
	if !ok {
		return nil, err
	}
	keys, err := m.Keys()
	for _, key := range keys {
		names = append(names, fmt.Sprint(key))
	}
	return names, err
}

// Decrypt returns the content of a file of ansible-vault.
func (s PluginScope) Decrypt(text string) (string, error) { return s.View.run.resolver.Decrypt(text) }

// Mask hides a secret in all further output.
func (s PluginScope) Mask(secret string) { s.View.run.Register(secret) }

// SearchPath returns the absolute directories in which the task's files are looked for.
func (s PluginScope) SearchPath() []string {
	dirs := slices.Clone(s.View.search())
	for i, dir := range dirs {
		whole, _ := filepath.Abs(dir)
		dirs[i] = cmp.Or(whole, dir)
	}
	return dirs
}

// Warn shows a warning once in a run, with the first place that has caused it.
func (s PluginScope) Warn(text string) {
	if !s.View.quiet && s.View.run.warned.add(text, true) {
		s.View.warn(warning.PlaybookTask, s.Place, "%s", text)
	}
}
