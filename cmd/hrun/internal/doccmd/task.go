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
	Summary   string  `json:"summary"`
	Doc       string  `json:"doc"`                 // wrapped
	Signature string  `json:"signature,omitempty"` // unless it is a struct
	Fields    []Field `json:"fields,omitempty"`
	Methods   []Field `json:"methods,omitempty"`   // each name has the signature
	Constants string  `json:"constants,omitempty"` // of the type and of its fields' types, as Go
	Example   string  `json:"example,omitempty"`   // Go statements
}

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

func members(heading string, all []Field) (text string) {
	for _, f := range all {
		text += "  " + strings.TrimSpace(f.Name+" "+f.Type) + "\n" + wrap(f.Doc, "      ")
	}
	if text == "" {
		return ""
	}
	return "\n" + heading + ":\n" + text
}
