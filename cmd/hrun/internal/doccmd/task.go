package doccmd

import (
	_ "embed"
	"encoding/json"
	"strings"
)

// "go tool mage docs" generates the file.
//
//go:embed tasks.json
var tasksJSON string

// Task is the documentation of a type or a function that roles use.
type Task struct {
	Name      string  `json:"name"` // such as file.Content
	Import    string  `json:"import"`
	Listed    bool    `json:"listed,omitempty"` // recipes use it as a task, a handler or a condition
	Group     Group   `json:"group,omitempty"`
	Module    string  `json:"module,omitempty"` // for ForConverted: the Ansible module whose rules it follows
	Prefer    string  `json:"prefer,omitempty"` // for ForConverted: the task to use in new code
	Summary   string  `json:"summary"`
	Doc       string  `json:"doc"`                 // wrapped
	Signature string  `json:"signature,omitempty"` // unless it is a struct
	Fields    []Field `json:"fields,omitempty"`
	Methods   []Field `json:"methods,omitempty"`   // each name has the signature
	Constants string  `json:"constants,omitempty"` // of the type and of its fields' types, as Go
	Example   string  `json:"example,omitempty"`   // Go statements
}

// Group is the part of the list that a task type is in.
type Group string

// The groups, in the order of the list.
const (
	Everyday     Group = "everyday" // most recipes need no others
	Other        Group = ""
	ForConverted Group = "converted"   // follows the rules of an Ansible module, for converted roles
	Unsupported  Group = "unsupported" // its package is meant only for hrun's own recipes
)

// Field is a line of a struct, which may declare several names.
type Field struct {
	Name string `json:"name"`
	Type string `json:"type,omitempty"`
	Doc  string `json:"doc,omitempty"`
}

func builtinTasks() (all []Task, err error) {
	err = json.Unmarshal([]byte(tasksJSON), &all)
	return all, err
}

func (t Task) page() string {
	text := t.Name + ", in " + t.Import + "\n\n" + t.Doc
	text += t.advice()
	if t.Signature != "" {
		text += "\n" + indent(t.Signature, "  ")
	}
	text += members("Fields", t.Fields) + members("Methods", t.Methods)
	if t.Constants != "" {
		text += "\nConstants:\n" + indent(t.Constants, "  ")
	}
	if t.Example != "" {
		text += "\nExample, in a role with h *recipes.Host:\n" + indent(t.Example, "  ")
	}
	return text
}

// advice returns a paragraph for a task type that new code should not normally use, and otherwise "".
func (t Task) advice() string {
	switch t.Group {
	case ForConverted:
		return "\n" + wrap("This task exists for converted Ansible roles. In new code, prefer "+t.Prefer+".", "")
	case Unsupported:
		return "\nThis task exists for hrun's own recipes. Do not use it in new code.\n"
	}
	return ""
}

func members(heading string, all []Field) (text string) {
	for _, f := range all {
		text += "  " + strings.TrimSpace(f.Name+" "+f.Type) + "\n" + wrap(f.Doc, "      ")
	}
	if text == "" {
		return ""
	}
	return "\n" + heading + ":\n" + text
}
