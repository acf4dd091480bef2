package project

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// fields maps the keywords of a mapping to where their values go. A **value.Node takes the
// value, a *[]value.Node takes one value or a list, and a func(value.Entry) does the rest.
type fields map[string]any

// elsewhere marks a keyword that the caller reads itself.
func elsewhere(value.Entry) {}

// fill stores the keywords of a mapping, and returns its other pairs.
func (f fields) fill(n value.Node) (others []value.Entry) {
	for _, e := range n.Pairs {
		switch field := f[e.Key].(type) {
		case nil:
			others = append(others, e)
		case **value.Node:
			if e.Value.Kind != value.Null {
				*field = &e.Value
			}
		case *[]value.Node:
			*field = items(e.Value)
		case func(value.Entry):
			if e.Value.Kind != value.Null {
				field(e)
			}
		}
	}
	return others
}

// hint returns what an unknown keyword may stand for, to append to a message, or "".
func (f fields) hint(key string) string {
	switch key {
	case "sudo", "su":
		return ` (Ansible has replaced it with "become")`
	case "sudo_user", "su_user":
		return ` (Ansible has replaced it with "become_user")`
	case "always_run":
		return ` (Ansible has replaced it with "check_mode: false")`
	}
	return spelling.Suggestion(spelling.Nearest(key, slices.Sorted(maps.Keys(f))))
}

// only stores the keywords of a mapping, and refuses other keys.
func (ld *load) only(what string, n value.Node, f fields) {
	if !ld.is(value.Mapping, what, n) {
		return
	}
	for _, e := range f.fill(n) {
		ld.fail(e.Place, "%q is not a keyword of %s%s", e.Key, what, f.hint(e.Key))
	}
}

// is reports whether a value has the kind, and records an error if not.
func (ld *load) is(kind value.Kind, what string, n value.Node) bool {
	if n.Kind != kind {
		ld.fail(n.Place, "%s must be %s, not %s", what, kind, describe(n))
	}
	return n.Kind == kind
}

// list returns the items of a list that may be null.
func (ld *load) list(what string, n value.Node) []value.Node {
	if n.Kind == value.Null || !ld.is(value.List, what, n) {
		return nil
	}
	return items(n)
}

// common returns the keywords that plays, roles, blocks and tasks all have.
func (ld *load) common(k *Keywords, s *scope) fields {
	return fields{
		"name": func(e value.Entry) {
			k.Name = e.Value.Text
			if e.Value.Kind >= value.List {
				k.Name = fmt.Sprint(e.Value.Plain("", true))
			}
		},
		"tags":            func(e value.Entry) { k.Tags = ld.tags(e.Value) },
		"vars":            func(e value.Entry) { k.Vars = ld.vars(e.Value) },
		"environment":     func(e value.Entry) { k.Environment = ld.mappings(e) },
		"module_defaults": func(e value.Entry) { k.ModuleDefaults = ld.mappings(e) },
		"collections":     func(e value.Entry) { s.collections = slices.Concat(texts(e.Value), s.collections) },
		"debugger": func(e value.Entry) {
			if e.Value.Text != "never" {
				ld.warn(warning.IgnoredSetting.Labelf("%s: debugger has no effect", e.Place))
			}
		},
		"become": ld.boolean(&k.Become), "become_user": &k.BecomeUser, "become_method": &k.BecomeMethod,
		"become_flags": &k.BecomeFlags, "become_exe": &k.BecomeExe,
		"connection": &k.Connection, "remote_user": &k.RemoteUser, "port": &k.Port,
		"run_once": ld.boolean(&k.RunOnce), "throttle": &k.Throttle, "timeout": &k.Timeout,
		"check_mode": ld.boolean(&k.CheckMode), "diff": ld.boolean(&k.Diff), "no_log": ld.boolean(&k.NoLog),
		"ignore_errors": ld.boolean(&k.IgnoreErrors), "ignore_unreachable": ld.boolean(&k.IgnoreUnreachable),
		"any_errors_fatal": ld.boolean(&k.AnyErrorsFatal),
	}
}

// roleFields returns the keywords of an entry of roles or dependencies.
func (ld *load) roleFields(k *Keywords, s *scope) fields {
	f := ld.common(k, s)
	f["when"], f["delegate_to"], f["delegate_facts"] = ld.conditions(&k.When), &k.DelegateTo, ld.boolean(&k.DelegateFacts)
	return f
}

// blockFields returns the keywords that a block passes on.
func (ld *load) blockFields(k *Keywords, s *scope) fields {
	f := ld.roleFields(k, s)
	f["notify"] = &k.Notify
	return f
}

func (ld *load) boolean(field **value.Node) func(value.Entry) {
	return func(e value.Entry) {
		if _, ok := value.ParseBool(e.Value.Text); !ok && !e.Value.IsTemplate() && e.Value.Kind != value.Vault {
			ld.fail(e.Place, "%s must be true, false or a template", e.Key)
		}
		*field = &e.Value
	}
}

func (ld *load) conditions(field *[]value.Node) func(value.Entry) {
	return func(e value.Entry) {
		*field = items(e.Value)
		for _, n := range *field {
			if n.Kind == value.Mapping {
				ld.fail(n.Place, `a condition of %s must be text, not a mapping (one that contains ": " needs quotes)`, e.Key)
			}
		}
	}
}

// vars returns a mapping. Older playbooks have a list of them.
func (ld *load) vars(n value.Node) (all *value.Node) {
	for _, item := range items(n) {
		if ld.is(value.Mapping, "vars", item) {
			all = overlay(all, &item)
		}
	}
	return all
}

// mappings returns the mappings and templates of a keyword.
func (ld *load) mappings(e value.Entry) []value.Node {
	return slices.DeleteFunc(items(e.Value), func(n value.Node) bool {
		return isText(n) && n.Text == "" || !n.IsTemplate() && !ld.is(value.Mapping, e.Key, n)
	})
}

func texts(n value.Node) (all []string) {
	for _, item := range items(n) {
		all = append(all, item.Text)
	}
	return all
}
