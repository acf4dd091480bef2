// Package jinja evaluates Jinja2 templates as Ansible does.
//
// [Parse] a template once, and evaluate it in any number of environments. Errors quote the
// template but never a value, because values may be secret.
//
// A value is nil, a bool, an int64, a [BigInt], a float64, a string, a [Text], a []any, a [Tuple],
// a [Mapping], [Omit], [Undefined] or [Unknown]. An item of a list may also be [Deferred]. Values
// are never modified: a template that calls append or update changes a copy, which lasts until
// the template ends.
//
// Each subject has a file with a table of its filters, such as encodingFilters in encoding.go, and
// filter.go joins those tables.
//
// The subpackages are the parser and the larger filters. They may import secret and pycompat, but not
// value.
package jinja

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Environment is everything that a template can reach.
type Environment struct {
	// Variables holds the variables, with their own templates already evaluated.
	Variables Mapping

	// Lookup runs a lookup plugin that reads the control node: "env", "file" or "pipe". It
	// returns the untrimmed text, or an error that wraps [io/fs.ErrNotExist] if there is no
	// such variable or file.
	Lookup func(plugin, term string) (string, error)

	// Query runs a playbook's lookup plugin, and takes the place of Lookup. The name is as
	// the template gives it. Terms may hold [Undefined]; options is never nil.
	Query func(plugin string, terms []any, options *Dict) ([]any, error)

	// Plugin returns a filter or a test that takes the place of a builtin or a missing one, or
	// nil. It may be nil itself.
	Plugin func(name string, isTest, builtin bool) (Plugin, error)

	// Load returns a template for include, import and extends, and its path for errors. The
	// error wraps [io/fs.ErrNotExist] if there is none of that name.
	Load func(name string) (source, file string, err error)

	// Unaltered returns an [Unknown] if a path of the control node, or with tree anything below it, is
	// about to change. It may be nil.
	Unaltered func(path string, tree bool) error

	// Admit must pass before a filter or a test looks at a path of the control node, and Glob takes the
	// place of [pypath.Files]. Both may be nil.
	Admit func(path string) error
	Glob  func(dir, pattern string) ([]string, error)

	// Warn is told what current Ansible rejects, but older releases accept. It may be nil.
	Warn func(string)

	// Printed reports whether a value that is read from a variable is the result of a template, and
	// so was text in older releases, or the collection that it spells. The name is empty if the
	// variable is not known. It may be nil.
	Printed func(variable string, v any) bool

	// Derived is told the subject, the arguments and the result of each filter and method of
	// text, so that what is made of a secret can be masked too. It may be nil.
	Derived func(subject string, arguments []any, result any)

	// Sliced is like Derived for a slice of a text. It may be nil.
	Sliced func(subject string, result any)

	// Absent is told of each key that an expression looks for in a Dict, and does not find. It may be nil.
	Absent func(of *Dict, key string)

	// Readings collects the variables that are read, to explain a result. It may be nil.
	Readings *[]Reading

	// Contains may decide whether a variable has an item, although the variable is [Unknown] as a
	// whole. It may be nil.
	Contains func(variable string, item any) (found, decided bool)

	// Conceal is told what the filter unvault decrypts. It may be nil.
	Conceal func(secret string)

	// Vaulted knows the strings that are !vault values. It may be nil.
	Vaulted *Vaulted

	// Volatile is called for each filter, test and function that is not known to be pure. It may be nil.
	Volatile func()

	// Varies is like Volatile, but is not called for those that only salt a secret.
	Varies func()

	// Record, if not nil, is asked for each reading of the clock and each random value. It calls
	// compute, or returns what that has returned in an earlier evaluation.
	Record func(name string, compute func() (any, error)) (any, error)

	// RecordsInputs makes the name of a recorded value cover what that was computed from, for a
	// later evaluation that may have other variables.
	RecordsInputs bool

	// NoSuggestions leaves the nearest name out of the error about an undefined variable.
	NoSuggestions bool

	// Legacy selects the values of Ansible 2.18 and earlier.
	Legacy bool

	// Budget is shared by templates that refer to each other. Nil means a full one.
	Budget *Budget

	// Native is Ansible's setting jinja2_native, which only matters with Legacy.
	Native bool

	pattern compiled
}

var (
	statement = lazyregexp.New(`(?s)\{%[-+]?\s*(if|for|set|raw|with|filter|macro|block|print|include|import|from|extends)\b.*%\}`)
	reference = lazyregexp.New(`^\{\{\s*(\w+)\s*\}\}\n?$`)
)

// IsTemplate reports whether text has an expression or a statement. Stray delimiters, as
// in passwords and log formats, do not count.
func IsTemplate(text string) bool {
	_, rest, _ := strings.Cut(text, "{{")
	return strings.Contains(rest, "}}") || strings.Contains(text, "{%") && statement().MatchString(text)
}

// Reference returns the name in a template of the form {{ name }}, or "". Ansible does not
// evaluate such a template if the variable is written as a number, a boolean or null.
func Reference(template string) string {
	if m := reference().FindStringSubmatch(template); m != nil {
		return m[1]
	}
	return ""
}

// Evaluate parses a template and returns its value in Ansible 2.14. That is text, unless the
// text spells a list, a mapping or a boolean. The error wraps an [Undefined] if the template
// needs a value that does not exist.
func (env Environment) Evaluate(template string) (any, error) {
	t, err := Parse(template, Syntax{})
	if err != nil {
		return nil, err
	}
	env.Legacy = true
	return env.evaluate(t, (*evaluation).result)
}

// Value returns the value of a template or an expression. As in current Ansible, a template
// that outputs one value has that value, one that outputs nothing is none, and any other is
// text. With Legacy, it is as for [Environment.Evaluate], except that {{ name }} keeps a number
// or none.
//
// The error wraps an [Undefined] if the template needs a value that does not exist, and is
// an [Unknown] if it has read one. The result holds neither.
func (env Environment) Value(t *Template) (any, error) {
	return env.evaluate(t, func(e *evaluation) any {
		if t.expression || t.reference && (e.out[0] == nil || isNumber(e.out[0])) {
			return e.out[0]
		}
		return e.result()
	})
}

// Render returns the text of a template, for a file. Errors are as for [Environment.Value].
func (env Environment) Render(t *Template) (string, error) {
	env.Native = false
	v, err := env.evaluate(t, (*evaluation).content)
	text, _ := v.(string)
	return text, err
}

// evaluate runs a template, and returns what finish makes of its output.
func (env Environment) evaluate(t *Template, finish func(*evaluation) any) (value any, err error) {
	e := &evaluation{env: env, template: t, main: t, mutable: t.mutates}
	if env.Budget == nil {
		e.env.Budget = &e.budget
	}
	e.out, e.isFile = e.first[:0], t.isFile
	if err = try(func() { e.render(t, nil, false); value = finish(e) }); err == nil {
		return value, nil
	}
	if u, ok := errors.AsType[Unknown](err); ok {
		return nil, u
	}
	return nil, e.template.errorAt(e.line, e.suggest(err))
}
