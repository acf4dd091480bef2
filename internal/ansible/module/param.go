package module

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// Param declares a parameter of a module.
type Param struct {
	Name    string
	Aliases []string // of two names in one call, the later one here wins, as in Ansible
	Type    Type

	// Items is the type of a list's items, if that is Integer or Mapping. Keys has the only keys that
	// a mapping, or each one in a list, may have.
	Items Type
	Keys  []string

	// Default is what the methods of [Args] return if the argument is not given. It is nil if
	// there is none, or if it depends on other arguments or on the host.
	Default any

	// Choices lists the valid values that hrun implements; for a list, those of its items.
	// Bridged lists Ansible's other ones.
	Choices, Bridged []string

	Required bool
	Secret   bool // its value is masked
	NoEffect bool // it is accepted with a warning, and changes nothing

	// OnlyEmpty marks a list that goes to the bridge if it has items.
	OnlyEmpty bool

	// Fallback marks a boolean that matters only once the usual way to write a file has failed. If it
	// is true, the call then goes to the bridge.
	Fallback bool

	// Full marks a path on the host that the module gets expanded and absolute, since it hands it
	// to a program that starts elsewhere. Other paths are completed by the scripts that use them.
	Full bool

	// Lenient marks a parameter that Ansible converts without validating it: what is not a
	// boolean is false, and a number loses its fraction. Null selects the default, unless that is a boolean.
	Lenient bool
}

// Type is the type that an argument is converted to.
type Type uint8

// The types.
const (
	Text Type = iota
	Path
	Boolean
	Integer
	List
	Mapping
	Raw // the module takes the value as it is
)

func (t Type) String() string {
	return [...]string{"string", "path", "boolean", "integer", "list", "mapping", "any value"}[t]
}

// Names of parameters that have a special meaning.
const (
	FreeForm   = "_raw_params" // receives free-form text, such as a command line
	Any        = "*"           // stands for all other names, as in set_fact
	Background = "_async"      // says that the module honors [Call.Async]
)

// Names returns the name, followed by the aliases.
func (p Param) Names() []string { return append([]string{p.Name}, p.Aliases...) }

// Param returns the parameter that has a name or an alias.
func (m Module) Param(name string) (Param, bool) {
	open := false
	for _, p := range m.Params {
		if p.Name == name || slices.Contains(p.Aliases, name) {
			return p, true
		}
		open = open || p.Name == Any
	}
	return Param{Name: name, Type: Raw}, open
}

// Accepts returns an error if the module does not implement an argument.
func (m Module) Accepts(name string) error {
	switch _, ok := m.Param(name); {
	case ok && name != Background:
		return nil
	case name == FreeForm:
		return fmt.Errorf("%s does not support raw params, only arguments of the form key=value", m.Names[0])
	}
	return fmt.Errorf("%s does not support the argument %q%s", m.Names[0], name, m.Suggestion(name))
}

// Suggestion proposes the parameter that an unknown name may stand for, or returns "".
func (m Module) Suggestion(name string) string {
	var names []string
	for _, p := range m.Params {
		names = append(names, p.Names()...)
	}
	return spelling.Suggestion(spelling.Nearest(name, names))
}

// nullFault returns why null cannot stand for the parameter's default, or nil. Ansible refuses it as
// a choice. Otherwise it takes it for false or for empty text, or refuses it, depending on the module
// and the release.
func (p Param) nullFault() error {
	switch {
	case p.Default != nil && p.Choices != nil:
		return fmt.Errorf("%s is null, but must be one of: %s", p.Name, strings.Join(slices.Concat(p.Choices, p.Bridged), ", "))
	case p.Default == true && !p.Lenient:
		return Unsupportedf("%s is null, and hrun needs true, false or omit", p.Name)
	case p.Default != nil && p.Default != "" && p.Type != Boolean && p.Type != Raw && !p.Lenient:
		return Unsupportedf("%s is null, and hrun needs a value or omit", p.Name)
	}
	return nil
}

// choose returns the choice that a value stands for. The error is from [Unsupportedf] if only
// Ansible has it.
func (p Param) choose(v any, text string) (string, error) {
	all := slices.Concat(p.Choices, p.Bridged)
	b, isBool := v.(bool)                                                                     // YAML has read yes or on
	if (text == "True" || text == "False") && p.Type != List && !slices.Contains(all, text) { // a template has printed that
		b, isBool = text == "True", true
	}
	if isBool {
		for _, choice := range all {
			if meant, ok := Bool(choice); ok && meant == b {
				text = choice
				break
			}
		}
	}
	switch {
	case slices.Contains(p.Choices, text):
		return text, nil
	case slices.Contains(p.Bridged, text):
		return "", Unsupportedf("hrun does not implement %s=%s", p.Name, text)
	}
	return "", fmt.Errorf("%s is %q, but must be one of: %s", p.Name, text, strings.Join(all, ", "))
}
