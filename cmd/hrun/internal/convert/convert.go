// Package convert translates an Ansible role or playbook to a Go package.
package convert

import (
	"io/fs"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Options say where roles are found, and what the package is called.
type Options struct {
	Loader  *project.Loader
	Package string // any text, such as the name of the output directory; it is cleaned

	// ModuleDefaults has the short names of the modules for which the site has that keyword. Their tasks stay YAML.
	ModuleDefaults []string
}

// Package is the result of a conversion.
type Package struct {
	Name  string
	Files []File // sorted by name
	Tasks int    // and handlers, without blocks and includes of task files
	Typed int    // of those, the ones without YAML or Jinja
	YAML  int    // and the ones that are YAML as a whole
	Notes []Note // by file and line
}

// File is a file or a symbolic link of a package.
type File struct {
	Name string // relative to the package's directory, with slashes
	Mode fs.FileMode
	Data []byte // of a link, its target
}

// Note is something that the user should know about a line of the source.
type Note struct {
	Place value.Place
	Kind  NoteKind
	Text  string
}

// NoteKind says what a [Note] is about.
type NoteKind int

// The kinds of notes.
const (
	StaysYAML  NoteKind = iota // a task; the text says why
	StaysJinja                 // an expression; the text quotes it
	Differs                    // the port behaves differently
)
