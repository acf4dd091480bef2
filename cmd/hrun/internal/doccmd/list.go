package doccmd

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/moduledoc"
)

// nameColumn is the width of the names in a list. The longest one has 22 characters.
const nameColumn = 22

// list returns the overview of everything that can be explained.
func (x index) list() string {
	sections := []struct {
		group   Group
		heading string
	}{
		{Everyday, "Everyday task types, for Go recipes:"},
		{Other, "More task types:"},
		{ForConverted, "Task types for converted roles, which follow the rules of an Ansible module:"},
		{Unsupported, "Task types for hrun's own recipes, which are not supported elsewhere:"},
	}
	var text strings.Builder
	for _, s := range sections {
		text.WriteString(s.heading + "\n")
		for _, t := range x.tasks {
			if t.Listed && t.Group == s.group {
				text.WriteString(listRow(t.Name, t.listing()))
			}
		}
		text.WriteString("\n")
	}
	text.WriteString("Modules, for playbooks and \"hrun exec -m\":\n")
	for _, m := range x.modules {
		text.WriteString(listRow(m.Names[0], m.Summary))
	}
	text.WriteString("\nTopics:\n")
	text.WriteString(listRow("recipes.Host", "What a role in Go can do: tasks, handlers and variables"))
	for _, t := range topics() {
		text.WriteString(listRow(t.name, t.summary))
	}
	return text.String()
}

// listPackage returns the rows of a Go package's task types, or "" if it has none.
func (x index) listPackage(name string) (rows string) {
	for _, group := range []Group{Everyday, Other, ForConverted, Unsupported} {
		for _, t := range x.tasks {
			if t.Listed && t.Group == group && strings.HasPrefix(t.Name, name+".") {
				rows += listRow(t.Name, t.listing())
			}
		}
	}
	return rows
}

// listing returns what a list says about the task type.
func (t Task) listing() string {
	if t.Group == ForConverted {
		return "like " + t.Module + "; in new code, prefer " + t.Prefer
	}
	return strings.TrimSuffix(t.Summary, ":") // the comment goes on with an example
}

func listRow(name, summary string) string {
	return row(moduledoc.Param{Name: name, Text: summary}, nameColumn)
}
