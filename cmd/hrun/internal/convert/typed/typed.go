// Package typed has the rules by which a call of an Ansible module becomes typed tasks. A rule
// refuses whatever it cannot write with the same effect on every host, and the call then stays YAML.
package typed

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

// Rule converts a call. It has failed if [Call.Err] is set afterward, or if it has not read every
// argument.
type Rule func(*Call) Work

// Rules returns the rules by the first name of their module.
func Rules() map[string]Rule {
	all := map[string]Rule{}
	for _, some := range []map[string]Rule{fileRules(), systemRules()} {
		for name, rule := range some {
			all[name] = rule
		}
	}
	return all
}

// Work is the Go form of one call.
type Work struct {
	// Tasks are of type tasks.Task, and run in order. The call has changed the host if any has.
	Tasks []gocode.Expr

	// Action is the same as a tasks.Action, for a handler. It may be zero.
	Action gocode.Expr

	// Differs may say what the tasks do otherwise than the module, in a rare state.
	Differs string
}

// Kind is the Go type that an argument is asked for in.
type Kind int

// The kinds.
const (
	Text  Kind = iota // string
	Bool              // bool
	Int               // int
	Texts             // []string; a single text is one item, and a literal is split at commas
	Mode              // fs.FileMode; a literal has its Unix bits as Const, and is never 0
)

// Source is the converter, as a rule sees it.
type Source interface {
	// Argument translates an argument that is given. If its template can come to omit or null, it is
	// then the fallback; if that is zero, the translation fails.
	Argument(name string, kind Kind, fallback gocode.Expr) (gocode.Expr, error)

	// MayOmit reports whether an argument that is given can come to omit or null.
	MayOmit(name string) bool

	// Pointer translates such an argument to a pointer, which is then nil.
	Pointer(name string, kind Kind) (gocode.Expr, error)

	// Template returns the text of the role's template that an argument names, as the module template
	// would write it, and File that of a small regular file of the role.
	Template(name string) (gocode.Expr, error)
	File(name string) (gocode.Expr, error)

	// Environment returns the task's environment as a map[string]string, or zero if it has none. A
	// task that has one stays YAML unless its rule calls this.
	Environment() (gocode.Expr, error)

	// Require makes the role fail with a message unless a condition holds.
	Require(condition gocode.Expr, message string)

	// Declare adds a function to the package, unless it is there. The source starts with its comment.
	Declare(name, source string)
}

// Call is one call of a module, with its arguments by their first name. Free-form text is
// module.FreeForm. A method that fails returns zero and sets Err.
type Call struct {
	Source
	Title string   // the task's name, or else the module's; never a template
	Given []string // the arguments that are written and not null

	Handler   bool // the Action is wanted, and not the Tasks
	Unchanged bool // it has changed_when: false; the call stays YAML unless the rule calls [Call.Honor]
	Notifies  bool // it has the keyword notify

	// Examples returns texts that an argument comes to with the values that the role itself has for
	// its variables. An unknown part is "x", or "/x" at the start. They are hints, and prove nothing.
	Examples func(name string) []string

	Err error // why the call stays YAML

	read []string
}

// Refuse keeps the call as YAML. The reason completes "it stays YAML because".
func (c *Call) Refuse(format string, args ...any) Work {
	if c.Err == nil {
		c.Err = fmt.Errorf(format, args...)
	}
	return Work{}
}

// Has reports whether an argument is given.
func (c *Call) Has(name string) bool { return slices.Contains(c.Given, name) }

// Honor says that the rule has accounted for arguments without reading them, or for the keyword
// "changed_when".
func (c *Call) Honor(names ...string) { c.read = append(c.read, names...) }

// Unread returns the first argument or keyword that the rule has not accounted for, or "".
func (c *Call) Unread() string {
	all := slices.Clone(c.Given)
	if c.Unchanged {
		all = append(all, "changed_when")
	}
	for _, name := range all {
		if !slices.Contains(c.read, name) {
			return name
		}
	}
	return ""
}

// Get returns an argument, or the fallback if it is not given or comes to omit. A zero fallback is
// zero for an argument that is not given, and refuses one that can come to omit.
func (c *Call) Get(name string, kind Kind, fallback gocode.Expr) gocode.Expr {
	if !c.Has(name) {
		return fallback
	}
	c.Honor(name)
	return c.Check(c.Argument(name, kind, fallback))
}

// Check records the error of a method of [Source].
func (c *Call) Check(e gocode.Expr, err error) gocode.Expr {
	if err != nil && c.Err == nil {
		c.Err = err
	}
	return e
}

// Text returns a text argument, or "" if it is not given.
func (c *Call) Text(name string) gocode.Expr { return c.Get(name, Text, gocode.String("")) }

// Bool returns a boolean argument, or the fallback.
func (c *Call) Bool(name string, fallback bool) gocode.Expr {
	return c.Get(name, Bool, gocode.Bool(fallback))
}

// Choice returns a text argument that must be a literal, or the fallback.
func (c *Call) Choice(name, fallback string) string {
	text, constant := c.Get(name, Text, gocode.String(fallback)).Text()
	if !constant {
		c.Refuse("%s is not a constant", name)
	}
	return text
}

// Flag returns a boolean argument that must be a literal, or the fallback.
func (c *Call) Flag(name string, fallback bool) bool {
	b, constant := c.Bool(name, fallback).Const.(bool)
	if !constant {
		c.Refuse("%s is not a constant", name)
	}
	return b
}

const alwaysChanges = "a typed handler always reports a change"
