// Package memento keeps enough of a value for a later run to restore it, in a form that may be
// stored on a host.
//
// A memento has the value's shape, its booleans and its small numbers. Of a text it has only a short
// digest, and of a secret nothing. The later run finds the text again among its own values, or among
// those that the project spells out. So a memento reveals no text, and a host that edits one cannot
// bring text of its own into a run.
package memento

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
)

const (
	withheld  = "?" // in place of a digest
	maxStatus = 255 // numbers up to this are kept, for the sake of rc
	maxDepth  = 16
)

// Digest identifies a value by how it prints.
func Digest(v any) string {
	text, _ := jinja.String(v)
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:5])
}

// Keeper makes mementos.
type Keeper struct {
	Reads  func(key string) bool  // whether the value's user names a key
	Secret func(text string) bool // besides those whose variable or key is named like one
}

// Keep returns the memento of a variable, which can be marshaled as JSON.
func (k Keeper) Keep(name string, v any) any { return k.keep(v, secret.IsCoreName(name), 0) }

func (k Keeper) keep(v any, hidden bool, depth int) any {
	if depth > maxDepth {
		return withheld
	}
	if items, ok := jinja.List(v); ok {
		kept := make([]any, len(items))
		for i, item := range items {
			kept[i] = k.keep(item, hidden, depth+1)
		}
		return kept
	}
	switch v := v.(type) {
	case nil, bool:
		return v
	case jinja.Mapping:
		return k.mapping(v, hidden, depth)
	case string, jinja.Text, int64, float64:
		if text, _ := jinja.String(v); hidden || k.Secret(text) {
			return withheld
		}
		if n, ok := v.(int64); ok && n >= 0 && n <= maxStatus {
			return n
		}
		return Digest(v)
	}
	return withheld
}

// mapping keeps the keys that are read. Of a task's result, it also keeps how that has turned out. If
// another mapping has no such key, it is used as a whole.
func (k Keeper) mapping(m jinja.Mapping, hidden bool, depth int) any {
	keys, err := m.Keys()
	if err != nil {
		return withheld
	}
	kept := map[string]any{}
	changed, _ := m.Get("changed")
	_, isResult := changed.(bool)
	for _, key := range keys {
		name, _ := key.(string)
		v, _ := m.Get(key)
		switch {
		case isResult && (name == "failed" || name == "skipped") && v != true:
		case isResult && (name == "changed" || name == "failed" || name == "skipped"), k.Reads(name):
			kept[name] = k.keep(v, hidden || secret.IsCoreName(name), depth+1)
		}
	}
	if len(kept) > 0 || len(keys) == 0 {
		return kept
	}
	_, hasSecrets := WithoutSecrets(m)
	if text, _ := jinja.String(m); hidden || hasSecrets || k.Secret(text) {
		return withheld
	}
	return Digest(m)
}

// WithoutSecrets returns a value without the keys, at any depth, that are named like secrets, and
// whether it had any. The digest of a value that has them would let a weak password be guessed.
func WithoutSecrets(v any) (_ any, had bool) { return withoutSecrets(v, 0) }

func withoutSecrets(v any, depth int) (_ any, had bool) {
	if depth > maxDepth {
		return withheld, true
	}
	var rest any
	if items, ok := jinja.List(v); ok {
		all := make([]any, len(items))
		for i, item := range items {
			var within bool
			all[i], within = withoutSecrets(item, depth+1)
			had = had || within
		}
		rest = all
	} else if m, ok := v.(jinja.Mapping); ok {
		all := &jinja.Dict{}
		keys, _ := m.Keys()
		for _, key := range keys {
			if name, _ := key.(string); secret.IsCoreName(name) {
				had = true
				continue
			}
			item, _ := m.Get(key)
			item, within := withoutSecrets(item, depth+1)
			all.Set(key, item)
			had = had || within
		}
		rest = all
	}
	if !had {
		return v, false
	}
	return rest, true
}

// Restorer turns mementos back into values.
type Restorer struct {
	Literals func(func(any)) // yields the texts and numbers that the project spells out

	// Again says that this run has notified the handler too. A task that has changed something in both runs
	// then has two results that count.
	Again bool

	// Latest lets every result of this run replace that of the earlier one.
	Latest bool

	// Restore sets these. Replaced says that a result of this run has replaced another, and Recovered that
	// only the other one was a failure.
	Replaced, Recovered bool

	byDigest map[string]any
}

// Restore returns the value of a memento that has been through JSON. Now is what the variable has
// today, or [jinja.Undefined]; it supplies what the memento lacks. A task's result of today replaces the
// earlier one, unless that describes a change which today's does not. It counts as changed if it was in
// either run. Differs says whether the value is not now, and complete whether all of it was found.
func (r *Restorer) Restore(kept, now any) (v any, differs, complete bool) {
	switch kept := kept.(type) {
	case []any:
		return r.list(kept, now, false)
	case map[string]any:
		return r.mapping(kept, now)
	case float64:
		return int64(kept), !jinja.Equal(int64(kept), now), true
	case string:
		_, undefined := now.(jinja.Undefined)
		if !undefined && (kept == withheld || Digest(now) == kept) {
			return now, false, true
		}
		v, found := r.find(kept)
		_, unknown := now.(jinja.Unknown)
		if !found {
			return now, false, unknown
		}
		return v, true, true
	}
	return kept, !jinja.Equal(kept, now), true
}

func (r *Restorer) find(digest string) (any, bool) {
	if r.byDigest == nil {
		r.byDigest = map[string]any{Digest(""): ""}
		r.Literals(func(v any) { r.byDigest[Digest(v)] = v })
	}
	v, ok := r.byDigest[digest]
	return v, ok
}

// list restores items by their position. The results of a loop go on with those that the earlier
// run has not reached.
func (r *Restorer) list(kept []any, now any, results bool) (_ any, differs, complete bool) {
	today, isList := jinja.List(now)
	all := make([]any, len(kept))
	differs, complete = !isList || len(today) > len(kept) && !results, true
	for i := range kept {
		var item any = jinja.Undefined{}
		if i < len(today) {
			item = today[i]
		} else if unknown, ok := now.(jinja.Unknown); ok {
			item = unknown
		}
		v, other, whole := r.Restore(kept[i], item)
		all[i], differs, complete = v, differs || other, complete && whole
	}
	if results && len(today) > len(kept) {
		all = append(all, today[len(kept):]...)
	}
	return all, differs, complete
}

func (r *Restorer) mapping(kept map[string]any, now any) (_ any, differs, complete bool) {
	today, isMapping := now.(jinja.Mapping)
	_, isResult := kept["changed"].(bool)
	get := func(key string) any {
		if !isMapping {
			if unknown, ok := now.(jinja.Unknown); ok {
				return unknown
			}
			return jinja.Undefined{}
		}
		v, err := today.Get(key)
		if err != nil {
			return jinja.Unknown{Cause: err.Error()}
		}
		return v
	}
	_, undefined := get("changed").(jinja.Undefined)
	hasRun := isResult && isMapping && !undefined && get("skipped") != true
	restored := overlay{over: &jinja.Dict{}, base: today}
	differs, complete = !isMapping, true
	for _, key := range slices.Sorted(maps.Keys(kept)) {
		if isMapping && !undefined && isResult && key == "changed" && kept[key] == false {
			continue
		}
		if hasRun && key == "failed" { // today's run decides that
			r.Recovered = r.Recovered || get(key) != true
			continue
		}
		v, other, whole := r.Restore(kept[key], get(key))
		if items, ok := kept[key].([]any); ok && isResult && key == "results" {
			v, other, whole = r.list(items, get(key), true)
		}
		restored.over.Set(key, v)
		differs, complete = differs || other, complete && whole
	}
	if isResult && kept["skipped"] == nil && get("skipped") == true {
		restored.over.Set("skipped", false)
		differs = true
	}
	if !hasRun || kept["results"] != nil || r.keepsEarlier(kept, get) {
		return restored.final(), differs, complete
	}
	r.Replaced = r.Replaced || differs || !complete
	if kept["changed"] == false || get("changed") == true {
		return now, false, true
	}
	return overlay{over: jinja.DictOf("changed", true), base: today}.final(), true, true
}

// keepsEarlier reports whether the earlier result of a task describes a change that today's does not.
func (r *Restorer) keepsEarlier(kept map[string]any, today func(key string) any) bool {
	if r.Latest || kept["changed"] == false || kept["failed"] == true || today("failed") == true {
		return false
	}
	if today("changed") != true {
		return true
	}
	status, hasStatus := kept["rc"].(float64)
	return r.Again && (!hasStatus || jinja.Equal(int64(status), today("rc")))
}

// Outcome reports whether a memento is that of a task's result, and whether it says more than that
// the task has succeeded, with or without a change.
func Outcome(kept any) (isResult, detailed bool) {
	m, _ := kept.(map[string]any)
	_, isResult = m["changed"].(bool)
	for key := range m {
		detailed = detailed || key != "changed" && key != "skipped"
	}
	return isResult, detailed
}

// overlay is a mapping in which some keys are replaced. Base may be nil.
type overlay struct {
	over *jinja.Dict
	base jinja.Mapping
}

// final returns a plain mapping, unless a check does not know all keys.
func (o overlay) final() jinja.Mapping {
	if o.base == nil {
		return o.over
	}
	keys, err := o.base.Keys()
	if err != nil {
		return o
	}
	all := &jinja.Dict{}
	for _, key := range keys {
		v, _ := o.base.Get(key)
		all.Set(key, v)
	}
	for key, v := range o.over.All {
		all.Set(key, v)
	}
	return all
}

func (o overlay) Keys() ([]any, error) { return o.base.Keys() }

func (o overlay) Get(key any) (any, error) {
	name, _ := key.(string)
	if v, ok := o.over.Lookup(name); ok {
		return v, nil
	}
	return o.base.Get(key)
}
