// Package moduledoc describes the modules for "hrun doc". Summaries, examples and return values
// are in modules.yaml. The parameters come from the schemas of the modules.
package moduledoc

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/module"
)

//go:embed modules.yaml
var written string

// entry is what modules.yaml says about a module.
type entry struct {
	Summary, Example string

	// Params describes the values of the parameters for which the type says too little. The entry
	// "common" has those that mean the same in all modules.
	Params map[string]string
	Only   bool // no other parameters are shown

	// Returns maps the keys of its result, separated by commas, to their meaning. It is a node to keep
	// their order.
	Returns yaml.Node
}

// Doc describes a module.
type Doc struct {
	Names   []string
	Summary string // one line; may be empty
	Example string // a list with one task, as YAML

	module module.Module
	entry  entry
	common map[string]string
}

// All returns the modules and the static imports, sorted by name.
func All() (all []Doc, err error) {
	var entries map[string]entry
	if err := yaml.Unmarshal([]byte(written), &entries); err != nil {
		return nil, fmt.Errorf("modules.yaml: %w", err)
	}
	for _, m := range append(interp.Modules(), imports()...) {
		e := entries[m.Names[0]]
		example := "- " + m.Names[0] + ":"
		if strings.HasSuffix(e.Example, "\n") {
			example += "\n    " + strings.ReplaceAll(strings.TrimSpace(e.Example), "\n", "\n    ")
		} else if e.Example != "" {
			example += " " + e.Example
		}
		all = append(all, Doc{m.Names, e.Summary, example + "\n", m, e, entries["common"].Params})
	}
	slices.SortFunc(all, func(a, b Doc) int { return strings.Compare(a.Names[0], b.Names[0]) })
	return all, nil
}

// imports returns what is written like a module, but resolved when a playbook is read.
func imports() []module.Module {
	return []module.Module{
		{Names: []string{"import_playbook"}, Params: []module.Param{{Name: module.FreeForm}}},
		{Names: []string{"import_tasks"}, Params: []module.Param{{Name: "file", Aliases: []string{module.FreeForm}, Required: true}}},
		{Names: []string{"import_role"}, Params: interp.RoleParams()},
	}
}

// Param is a parameter, with its type, default, choices and aliases in a few words.
type Param struct{ Name, Text string }

// Params returns the module's parameters, the required ones first and then by name.
func (d Doc) Params() (all []Param) {
	params := slices.Clone(d.module.Params)
	late := func(p module.Param) string { return fmt.Sprint(!p.Required && p.Name != module.FreeForm) }
	slices.SortFunc(params, func(a, b module.Param) int { return strings.Compare(late(a)+title(a), late(b)+title(b)) })
	for _, p := range params {
		_, noted := d.entry.Params[p.Name]
		if (noted || !d.entry.Only) && (p.Name == module.FreeForm || !strings.HasPrefix(p.Name, "_")) {
			all = append(all, Param{title(p), d.describe(p)})
		}
	}
	return all
}

// Returns describes the keys of the result that not every module has. A name may list several.
// In it, a.b is a key of the mapping a, or of each mapping in the list a.
func (d Doc) Returns() (all []Param) {
	for pair := range slices.Chunk(d.entry.Returns.Content, 2) {
		all = append(all, Param{pair[0].Value, pair[1].Value})
	}
	return all
}

// Rules returns the conditions on several arguments, as sentences.
func (d Doc) Rules() (all []string) {
	for _, r := range d.module.Rules {
		all = append(all, r.Text)
	}
	return all
}

func title(p module.Param) string {
	return cmp.Or(map[string]string{module.FreeForm: "(free-form)", module.Any: "(any other)"}[p.Name], p.Name)
}

func (d Doc) describe(p module.Param) string {
	values := p.Type.String()
	switch {
	case p.NoEffect:
		values = "has no effect in hrun"
	case p.OnlyEmpty:
		values = "empty; with ansible-core any list"
	case p.Fallback:
		values = "boolean; writing in place needs ansible-core"
	case d.entry.Params[p.Name] != "":
		values = d.entry.Params[p.Name]
	case p.Choices != nil && p.Type == module.List:
		values = "list of " + strings.Join(p.Choices, ", ")
	case p.Choices != nil:
		values = "one of " + strings.Join(p.Choices, ", ")
	case p.Type != module.Boolean:
		values = cmp.Or(d.common[p.Name], values)
	}
	parts := []string{values}
	if p.Bridged != nil {
		parts = append(parts, "with ansible-core also "+strings.Join(p.Bridged, ", "))
	}
	if text := fmt.Sprint(p.Default); strings.Contains(text, " ") {
		parts = append(parts, fmt.Sprintf("default %q", text))
	} else if p.Default != nil {
		parts = append(parts, "default "+text)
	}
	if p.Required {
		parts = append(parts, "required")
	}
	if p.Secret {
		parts = append(parts, "masked")
	}
	if aliases := slices.DeleteFunc(slices.Clone(p.Aliases), func(alias string) bool { return alias == module.FreeForm }); len(aliases) > 0 {
		parts = append(parts, "also named "+strings.Join(aliases, ", "))
	}
	return strings.Join(parts, "; ")
}
