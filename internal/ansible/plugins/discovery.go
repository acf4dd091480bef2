package plugins

import (
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Plugin is a plugin that ansible-core would load, and that is not one of its own.
type Plugin struct {
	Kind    Kind
	Name    string // with its collection, if it is in one
	File    string
	Enabled bool // a setting names it
}

// HasOwn reports whether there is a plugin of a kind outside the collections.
func (x *Index) HasOwn(k Kind) bool { return len(x.ownFiles(k)) > 0 }

// Named returns the plugin that a name selects. It reports false for one of ansible-core, and
// for one that is not installed.
func (x *Index) Named(k Kind, name string) (Plugin, bool) {
	p := Plugin{Kind: k, Name: name, Enabled: true}
	switch collection, rest := split(name); collection {
	case builtin:
	case "", legacy:
		p.Name = rest
		p.File = x.Own(k, rest)
	default:
		dir, _ := x.layout(k, collection)
		if dir != "" {
			p.File = fileIn(k, dir, rest)
		}
	}
	return p, p.File != ""
}

// Callbacks returns the callbacks that Ansible would run, given the settings stdout_callback and
// callbacks_enabled.
func (x *Index) Callbacks(stdout string, enabled []string) []Plugin {
	return x.active(Callback, append([]string{stdout}, enabled...), func(source string) bool {
		optional := isSet(source, "CALLBACK_NEEDS_ENABLED") || isSet(source, "CALLBACK_NEEDS_WHITELIST")
		return mayDefine(source, "CallbackModule") && !optional && !isStdoutCallback(source)
	})
}

// active returns the enabled plugins, and then the others that need not be enabled.
func (x *Index) active(k Kind, enabled []string, automatic func(source string) bool) (all []Plugin) {
	add := func(p Plugin) {
		if !slices.ContainsFunc(all, func(other Plugin) bool { return other.File == p.File }) {
			all = append(all, p)
		}
	}
	for _, name := range enabled {
		if p, ok := x.Named(k, name); ok {
			add(p)
		}
	}
	own := x.ownFiles(k)
	for _, name := range slices.Sorted(maps.Keys(own)) {
		if automatic(x.text(own[name])) {
			add(Plugin{Kind: k, Name: name, File: own[name]})
		}
	}
	return all
}

// Source returns the code of a plugin, or "" if it cannot be read.
func (x *Index) Source(p Plugin) string { return x.text(p.File) }

// The functions below read Python without running it. In doubt, they take a plugin to be loaded.

func mayDefine(source, class string) bool {
	return strings.Contains(source, class) || strings.Contains(source, "import *")
}

var assignment = lazyregexp.New(`(?m)^[ \t]+([A-Z_]+)[ \t]*(?::[ \t]*\w+[ \t]*)?=[ \t]*([^#\n]*)`)

// attribute returns the value of a class attribute, without quotes. It is "" if the file has none,
// or several that differ.
func attribute(source, name string) string {
	var values []string
	for _, match := range assignment().FindAllStringSubmatch(source, -1) {
		if match[1] == name {
			values = append(values, strings.Trim(match[2], " \t\r'\""))
		}
	}
	if len(slices.Compact(values)) != 1 {
		return ""
	}
	return values[0]
}

func isSet(source, name string) bool { return attribute(source, name) == "True" }

func isStdoutCallback(source string) bool {
	if !strings.Contains(source, "CALLBACK_TYPE") {
		return strings.Contains(source, "from ansible.plugins.callback.default import")
	}
	return attribute(source, "CALLBACK_TYPE") == "stdout"
}
