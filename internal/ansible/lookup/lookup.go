// Package lookup implements Ansible's lookup plugins, for the functions lookup and query
// and for with_NAME loops. They run on the control node.
package lookup

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Context is what a plugin can reach from the task that calls it.
type Context interface {
	// Find returns the absolute path of a file or directory in the task's search path, where
	// kind is a subdirectory such as "files". The error wraps [io/fs.ErrNotExist] if there is
	// none. If it fails for "/", no plugin may read the control node.
	Find(kind, name string) (string, error)

	// Verify must precede listing the files in a directory that match a pattern, or else all below it.
	Verify(dir, pattern string) error

	// Read returns a file, and whether it was encrypted with ansible-vault.
	Read(path string) (content []byte, decrypted bool, err error)

	// ReadSecret is like Read, for a file that a saved plan pins only if it has a key.
	ReadSecret(path string) (content []byte, decrypted bool, err error)

	// ControlNode returns the reader for all other files, and for the environment.
	ControlNode() controlnode.Reader

	// Render returns the value of a template file. The options are named like those of the
	// template module; vars, which may be nil, are additional variables.
	Render(path string, options map[string]any, vars *jinja.Dict) (any, error)

	Var(name string) (any, bool, error)
	VarNames(containing string) []string
	Hosts(pattern string) ([]string, error)
	Dir() string    // of the playbook
	Conceal(string) // masks a secret in all output

	// Generated is like Conceal for a password that the playbook may print, unless its seed is a secret.
	Generated(password, seed string)
	Context() context.Context
	Check() bool      // nothing may be written
	Creatable() error // why a new password cannot be stored
	Acted()           // a file has been written
}

type traits int

const (
	outside traits = 1 << iota // reads the control node
	impure                     // has effects or a cost, or differs each time
	acts                       // may change anything, whenever it runs
)

type plugin struct {
	run    func(c Context, terms []any, o *options) ([]any, error)
	traits traits
}

var plugins = map[string]plugin{
	"env":         {eachText(env), outside},
	"config":      {ofNames(eachText(config)), outside},
	"file":        {eachText(file), outside},
	"unvault":     {eachText(unvault), outside},
	"template":    {eachText(template), outside},
	"fileglob":    {eachText(fileglob), outside},
	"filetree":    {filetree, outside},
	"first_found": {ofNames(firstFound), outside},
	"ini":         {eachText(ini), outside},
	"csvfile":     {csvfile, outside},
	"pipe":        {eachText(pipe), outside | impure | acts},
	"lines":       {eachText(lines), outside | impure | acts},
	"url":         {eachText(fetch), outside | impure | acts},
	"password":    {eachText(password), outside | impure},

	"vars":                {ofNames(eachText(variable)), 0},
	"varnames":            {ofNames(eachText(varnames)), 0},
	"inventory_hostnames": {hostnames, 0},

	"list":          {ofTerms(slices.Clone), 0},
	"items":         {ofTerms(spread), 0},
	"indexed_items": {ofTerms(indexed), 0},
	"flattened":     {ofTerms(flattened), 0},
	"random_choice": {ofTerms(randomChoice), impure},
	"dict":          {dict, 0},
	"nested":        {nested, 0},
	"cartesian":     {nested, 0},
	"together":      {together, 0},
	"subelements":   {subelements, 0},
	"sequence":      {sequence, 0},
}

func shortName(name string) string {
	if short, ok := strings.CutPrefix(name, "community.general."); ok && (short == "cartesian" || short == "filetree" || short == "flattened") {
		return short
	}
	return strings.TrimPrefix(strings.TrimPrefix(name, "ansible.builtin."), "ansible.legacy.")
}

// Exists reports whether there is a plugin of that short or fully qualified name.
func Exists(plugin string) bool { return plugins[shortName(plugin)].run != nil }

// Names returns the short names of the plugins, sorted.
func Names() []string { return slices.Sorted(maps.Keys(plugins)) }

// Outside reports whether a plugin reads the control node.
func Outside(plugin string) bool { return plugins[shortName(plugin)].traits&outside != 0 }

// Pure is false for a plugin with effects or a cost, which must not run ahead of time.
func Pure(plugin string) bool { return plugins[shortName(plugin)].traits&impure == 0 }

// Acts reports whether a plugin runs a command or sends a request, whose effects are not known.
// Other plugins call [Context.Acted] if they have any.
func Acts(plugin string) bool { return plugins[shortName(plugin)].traits&acts != 0 }

var generators = lazyregexp.New(`^\s*(/usr)?(/bin/)?(date|uuidgen|pwgen|openssl +rand)( [^;&|<>$\x60\n]*)?$`)

// usesFile matches the options with which a generator reads or writes a file.
var usesFile = lazyregexp.New(` -out|^\s*\S*date\b.*\s['"]?(-[uR]*[rf]|--re|--f)|^\s*\S*pwgen\b.*\s(-\w*H|--sha1)`)

// Varies reports whether a lookup only reads the clock or makes something up, and so differs each time.
func Varies(plugin string, terms []any) bool {
	all := func(is func(term string) bool) bool {
		return !slices.ContainsFunc(spread(terms), func(term any) bool {
			text, err := asText(term)
			return err != nil || !is(text)
		})
	}
	switch shortName(plugin) {
	case "random_choice":
		return true
	case "password":
		return all(func(term string) bool { return strings.HasPrefix(strings.TrimSpace(term)+" ", os.DevNull+" ") })
	case "pipe":
		return all(func(term string) bool { return generators().MatchString(term) && !usesFile().MatchString(term) })
	}
	return false
}

// Run returns what a plugin finds for the terms. The options may be nil; the caller handles
// wantlist and errors. The error may wrap a [jinja.Undefined] or a [jinja.Unknown].
//
// In a with_first_found loop, set the option "subdir" to [Subdir].
func Run(c Context, plugin string, terms []any, options *jinja.Dict) ([]any, error) {
	name := shortName(plugin)
	if !Exists(name) {
		return nil, unmet.Errorf("the lookup %q is not supported", plugin)
	}
	found, err := run(c, name, terms, newOptions(options))
	if err != nil {
		return nil, fmt.Errorf("lookup %s: %w", name, err)
	}
	return found, nil
}

func run(c Context, name string, terms []any, o *options) ([]any, error) {
	p := plugins[name]
	if p.traits&outside != 0 {
		if _, err := c.Find("", "/"); err != nil {
			return nil, err
		}
	}
	for _, term := range terms {
		if err := unusable(term); err != nil && name != "first_found" {
			return nil, err
		}
	}
	found, err := p.run(c, terms, o)
	if o.err != nil {
		return nil, o.err
	}
	return found, err
}

// ofTerms makes a plugin of a function that only rearranges the terms.
func ofTerms(f func([]any) []any) func(Context, []any, *options) ([]any, error) {
	return func(_ Context, terms []any, _ *options) ([]any, error) { return f(terms), nil }
}

// eachText makes a plugin of a function for one term, which may set options for itself.
func eachText(f func(c Context, term string, o *options) ([]any, error)) func(Context, []any, *options) ([]any, error) {
	return func(c Context, terms []any, o *options) (all []any, err error) {
		for _, term := range spread(terms) {
			text, err := asText(term)
			if err != nil {
				return nil, err
			}
			own := &options{given: maps.Clone(o.given)}
			found, err := f(c, text, own)
			if own.err != nil {
				err = own.err
			}
			if err != nil {
				return nil, err
			}
			all = append(all, found...)
		}
		return all, nil
	}
}

// ofNames makes a plugin refuse the numbers and booleans that eachText would print.
func ofNames(run func(Context, []any, *options) ([]any, error)) func(Context, []any, *options) ([]any, error) {
	return func(c Context, terms []any, o *options) ([]any, error) {
		for _, term := range spread(terms) {
			switch term.(type) {
			case bool, int64, jinja.BigInt, float64:
				return nil, fmt.Errorf("expected a name, not '%s'; put it in quotes", jinja.TypeName(term))
			}
		}
		return run(c, terms, o)
	}
}
