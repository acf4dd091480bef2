package plugins

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/value"
)

// Canonical returns the full name that a module or an action plugin has after all redirects, so
// that two names of it compare equal. That of a project's own plugin starts with ansible.legacy.
func (x *Index) Canonical(name string, collections []string) string {
	for range maxRedirects {
		collection, rest := x.owner(name, collections)
		name, collections = collection+"."+rest, nil
		_, file := x.layout(Module, collection)
		routing := x.text(file)
		to := redirect(routing, Module, rest)
		if action := redirect(routing, Action, rest); route(routing, Module, rest, "action_plugin") == "" && route(routing, Module, shortOf(to), "action_plugin") == "" {
			to = cmp.Or(action, to) // the action plugin runs, unless the module names its own
		}
		if to == "" {
			break
		}
		name = to
	}
	return name
}

func shortOf(name string) string {
	_, rest := split(name)
	return rest
}

// owner returns the collection in which a module is looked for, and its name there.
func (x *Index) owner(name string, collections []string) (collection, rest string) {
	collection, rest = split(name)
	if collection != "" && collection != legacy {
		return collection, rest
	} else if collection == legacy {
		collections = nil
	}
	for _, candidate := range collections {
		for _, k := range []Kind{Action, Module} {
			if dir, routing := x.layout(k, candidate); dir != "" && (fileIn(k, dir, rest) != "" || redirect(x.text(routing), k, rest) != "") {
				return candidate, rest
			}
		}
	}
	if x.Own(Action, rest) != "" || x.Own(Module, rest) != "" {
		return legacy, rest
	}
	return builtin, rest
}

// Group returns the full names of the modules in an action group, such as
// community.docker.docker, and in the groups that it extends. A short name is ansible-core's.
func (x *Index) Group(name string) ([]string, error) {
	if members, ok := x.groups.Load(name); ok {
		return members.([]string), nil
	}
	members, err := x.group(name, builtin, map[string]bool{})
	if err == nil {
		x.groups.Store(name, slices.Clip(members))
	}
	return members, err
}

func (x *Index) group(name, within string, seen map[string]bool) (members []string, err error) {
	collection, rest := split(name)
	collection = cmp.Or(collection, within)
	if seen[collection+"."+rest] {
		return nil, nil
	}
	seen[collection+"."+rest] = true
	_, file := x.layout(Module, collection)
	if file == "" && collection == builtin {
		return nil, unmet.Errorf("only ansible-core knows the action group %s; install it, or add the group's collection to its name", name)
	} else if file == "" {
		return nil, unmet.Errorf("the action group %s needs the collection %s, which is not installed", name, collection)
	}
	root, err := value.ParseLenientYAML([]byte(x.text(file)), value.Place{File: file}, func(string) {})
	groups, _ := root.Get("action_groups")
	group, ok := groups.Get(rest)
	if !ok {
		group, ok = groups.Get(collection + "." + rest)
	}
	if !ok {
		return nil, cmp.Or(err, fmt.Errorf("%s has no action group %s", collection, rest))
	}
	for _, entry := range group.Items {
		if entry.Kind != value.Mapping && strings.Count(entry.Text, ".") < 2 {
			members = append(members, collection+"."+entry.Text)
		} else if entry.Kind != value.Mapping {
			members = append(members, entry.Text)
		}
		metadata, _ := entry.Get("metadata")
		extended, _ := metadata.Get("extend_group")
		for _, other := range append(slices.Clip(extended.Items), extended) {
			if other.Kind == value.Text {
				more, _ := x.group(other.Text, collection, seen) // it may be in a collection that is not installed
				members = append(members, more...)
			}
		}
	}
	return members, nil
}
