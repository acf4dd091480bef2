package jinja

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/errpos"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// Syntax says where a template comes from and how it is written. The zero value describes
// a template in a task or a variable.
type Syntax struct {
	File string // for errors; may be empty
	Line int    // of the template's first line in File; zero means 1

	// IsFile is true for the source of the template module and its lookup. Elsewhere,
	// Ansible takes the backslashes in strings inside {{ }} literally.
	IsFile bool

	KeepBlockNewlines bool   // the opposite of trim_blocks
	LstripBlocks      bool   // lstrip_blocks
	Newline           string // newline_sequence; empty means "\n"

	// The delimiters; empty means Jinja's default.
	BlockStart, BlockEnd, VariableStart, VariableEnd, CommentStart, CommentEnd string
}

// Template is a parsed template or expression. It is safe for concurrent use.
type Template struct {
	tree *syntax.Tree
	file string
	line int

	isFile, expression bool
	reference          bool // it is {{ name }}
	mutates            bool // it may call a method such as append

	loaded sync.Map // of the templates that it has included: source to *Template
}

// Parse parses a template. Unknown filters and tests are not errors until they are evaluated.
func Parse(source string, s Syntax) (*Template, error) {
	return parse(source, s, syntax.Options{
		LiteralBackslashes: !s.IsFile, KeepBlockNewlines: s.KeepBlockNewlines, LstripBlocks: s.LstripBlocks, Newline: s.Newline,
		BlockStart: s.BlockStart, BlockEnd: s.BlockEnd, VariableStart: s.VariableStart, VariableEnd: s.VariableEnd,
		CommentStart: s.CommentStart, CommentEnd: s.CommentEnd,
	})
}

func parse(source string, s Syntax, o syntax.Options) (*Template, error) {
	t := &Template{file: s.File, line: max(s.Line, 1), isFile: s.IsFile}
	return t.adopt(syntax.Parse(source, o))
}

// ParseExpression parses an expression without delimiters, such as a condition. Its value
// is never turned into text. Only the file and the line of s matter.
func ParseExpression(source string, s Syntax) (*Template, error) {
	t := &Template{file: s.File, line: max(s.Line, 1), expression: true}
	return t.adopt(syntax.ParseExpression(source))
}

func (t *Template) adopt(tree *syntax.Tree, err error) (*Template, error) {
	if fault, ok := errors.AsType[*syntax.Error](err); ok {
		switch {
		case !fault.Malformed:
		case t.expression:
			err = fmt.Errorf("invalid expression: %w", err)
		case t.isFile:
			err = fmt.Errorf("invalid template: %w, at column %d", err, fault.Column)
		default:
			err = fmt.Errorf("invalid template: %w; to keep the text as it is, tag it !unsafe", err)
		}
		return nil, t.errorAt(fault.Line, err)
	}
	t.tree, t.reference = tree, isReference(tree)
	t.mutates = tree.Loads || slices.ContainsFunc(tree.Attributes, func(a *syntax.Attribute) bool { return isMutator(a.Name) })
	return t, nil
}

// Tree returns the syntax of the template, which must not be modified.
func (t *Template) Tree() *syntax.Tree { return t.tree }

// isReference reports whether a template is {{ name }}.
func isReference(tree *syntax.Tree) bool {
	if len(tree.Body) != 1 {
		return false
	}
	output, ok := tree.Body[0].(*syntax.Output)
	return ok && is[*syntax.Name](output.Value)
}

// errorAt adds the position of a line of the template to an error.
func (t *Template) errorAt(line int, err error) error {
	switch {
	case t.file != "":
		line = t.line + max(line, 1) - 1
		return errpos.At(t.file, line, fmt.Errorf("%s:%d: %w", t.file, line, err))
	case line > 1:
		return errpos.Within(line, fmt.Errorf("line %d of the template: %w", line, err))
	}
	return err
}

// withNewlines gives text as many trailing newlines as the source has, as Ansible does.
func (t *Template) withNewlines(text string) string {
	lost := t.tree.TrailingNewlines - (len(text) - len(strings.TrimRight(text, "\n")))
	return text + strings.Repeat(t.tree.Options.Newline, max(lost, 0))
}

// Unsupported returns an error for each use of an unknown filter or test, including the
// constant names that map, select and the like are given.
func (t *Template) Unsupported() (all []error) {
	for _, f := range t.tree.Filters {
		err := unknownPlugin(f.Name, f.Test)
		if name, isTest, ok := appliedBy(f); ok {
			err = unknownPlugin(name, isTest)
		}
		if err != nil {
			all = append(all, t.errorAt(f.Line, err))
		}
	}
	return all
}

func unknownPlugin(name string, isTest bool) error {
	switch {
	case isTest && !hasTest(name):
		return NoPlugin{fmt.Errorf("test %s: %w", name, unknownName(name, TestNames())), name, true}
	case !isTest && !hasFilter(name):
		return NoPlugin{fmt.Errorf("filter %s: %w", name, unknownName(name, FilterNames())), name, false}
	}
	return nil
}

// appliedBy returns the filter or test that a filter applies to each item.
func appliedBy(f *syntax.Filter) (name string, isTest, ok bool) {
	switch f.Name {
	case "map", "select", "reject":
		name, ok = constantText(f.Positional, 0)
	case "selectattr", "rejectattr":
		name, ok = constantText(f.Positional, 1)
	}
	return name, f.Name != "map", ok && !f.Test
}

func constantText(arguments []syntax.Expr, i int) (text string, ok bool) {
	if i < len(arguments) {
		if c, constant := arguments[i].(*syntax.Constant); constant {
			text, ok = c.Value.(string)
		}
	}
	return text, ok
}

// Lookups returns the lookup plugins that the template names as constants, once each and
// as they are written.
func (t *Template) Lookups() (names []string) {
	for _, c := range t.tree.Calls {
		if name, ok := constantText(c.Positional, 0); ok && c.Lookup() && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// ComputesLookup reports whether the template calls a lookup plugin whose name is not a constant.
func (t *Template) ComputesLookup() bool {
	for _, c := range t.tree.Calls {
		if _, constant := constantText(c.Positional, 0); !constant && c.Lookup() {
			return true
		}
	}
	return false
}
