package condition

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Path checks that a path exists and, optionally, that it is a regular file
// with some text. It follows links.
type Path struct {
	Path     string // absolute
	Not      bool   // require that the path does not exist
	Contains string // a line, or part of one, that the file must contain; empty accepts any file type
}

var _ Condition = Path{}

func (p Path) String() string {
	switch {
	case p.Not:
		return p.Path + " is absent"
	case p.Contains != "":
		return fmt.Sprintf("%s contains %q", p.Path, p.Contains)
	}
	return p.Path + " exists"
}

// Validate rejects an invalid path and conflicting fields.
func (p Path) Validate() error {
	err := file.CheckPath(p.Path)
	switch {
	case p.Not && p.Contains != "":
		err = errors.Join(err, errors.New("set either Not or Contains, not both"))
	case strings.ContainsAny(p.Contains, "\n\x00"):
		err = errors.Join(err, errors.New("the text in Contains must be a single line"))
	}
	return err
}

// Look checks the path. As in package file, a permission error does not count
// as absent.
func (p Path) Look() sh.Script {
	there := sh.Script("echo 'it is there'; exit 1")
	gone := sh.Script("exit 0")
	if !p.Not {
		there, gone = "exit 0", "echo 'it is absent'; exit 1"
	}
	if p.Contains != "" {
		there = `[ -f "$p" ] || { echo 'it is no regular file'; exit 1; }
grep -qF -e ` + sh.Word(p.Contains) + ` -- "$p"
case $? in 0) exit 0 ;; 1) echo 'it does not contain that'; exit 1 ;; *) exit 2 ;; esac`
	}
	return `p=` + sh.Word(p.Path) + `
seen=$(` + file.Look(p.Path) + `) || exit 2
case $seen in
absent*|missing*) ` + gone + ` ;;
link*) [ -e "$p" ] || { ` + gone + `; } ;;
esac
` + there
}
