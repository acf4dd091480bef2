package project

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

// scope is what surrounds a task.
type scope struct {
	play        *Play
	role        *Role        // may be nil
	vars        []value.Node // of the blocks, imports and roles, outermost first
	collections []string
	handlers    bool

	around  []*Task   // the blocks, imports and roles, outermost first
	imports []*Task   // those of them that import or include a role
	into    *Included // collects the handlers and public roles

	roleHandlers *[]*Task // collects those of the listed roles, or of one imported role, with their dependencies
}

// within returns the scope inside a block, an import or a role.
func (s scope) within(t *Task) scope {
	s.around = append(slices.Clip(s.around), t)
	if t.Role != nil {
		s.role, s.collections = t.Role, t.Role.collections
		s.vars = appendSet(s.vars, t.Role.Params)
	}
	s.vars = appendSet(s.vars, t.Vars)
	return s
}

// nest returns handlers inside copies of all that surrounds them, so that they inherit the
// same keywords and variables as the tasks of their role.
func (s scope) nest(handlers []*Task) []*Task {
	imports := 0
	for _, t := range slices.Backward(s.around) {
		isImport := slices.Contains(s.imports, t)
		if isImport {
			imports++
		}
		k := t.Keywords
		if imports > 1 && (isImport || t.Role == nil) { // in Ansible, only the innermost import passes on its conditions
			k.When = nil
		}
		handlers = []*Task{{Keywords: k, Role: t.Role, Block: &Block{Tasks: handlers, Imported: t.Block.Imported}}}
	}
	return handlers
}

// appendSet appends the nodes that are not nil, without writing to the list's array.
func appendSet(list []value.Node, nodes ...*value.Node) []value.Node {
	for _, n := range nodes {
		if n != nil {
			list = append(slices.Clip(list), *n)
		}
	}
	return list
}

// name returns the name of a static import or a role, or "" after an error.
func (ld *load) name(what string, n value.Node, s scope) string {
	if n.Kind == value.Null || n.Kind > value.Verbatim || n.Text == "" {
		ld.fail(n.Place, "%s must be a name, not %s", what, describe(n))
		return ""
	}
	if !n.IsTemplate() {
		return n.Text
	}
	name, err := ld.expand(n, ld.visible(s))
	if err != nil {
		ld.fail(n.Place, "%s is resolved before the run, without the variables and facts of hosts: %w", what, err)
		return ""
	}
	if name == "" {
		ld.fail(n.Place, "%s is empty", what)
	}
	return name
}

func (ld *load) expand(n value.Node, vars []value.Node) (string, error) {
	switch {
	case !n.IsTemplate():
		return n.Text, nil
	case ld.o.Expand == nil:
		return "", value.ErrTemplate
	}
	ld.expanded = true
	return ld.o.Expand(n, vars)
}

// visible returns the variables that are known before the run, lowest precedence first.
func (ld *load) visible(s scope) (vars []value.Node) {
	roles := slices.Concat(s.play.Public, s.into.Public)
	magic := mapping(s.play.Place, verbatimPair("playbook_dir", s.play.Dir))
	if s.role != nil {
		roles = append(append(roles, s.role.Dependencies...), s.role)
		magic.Pairs = append(magic.Pairs, verbatimPair("role_path", s.role.Dir), verbatimPair("role_name", s.role.Name))
	}
	for _, r := range roles {
		vars = appendSet(vars, r.Defaults)
	}
	vars = appendSet(vars, s.play.Vars)
	for _, names := range s.play.VarsFiles {
		vars = appendSet(vars, ld.varsFile(names, s.play.Dir, appendSet(vars, &magic)))
	}
	for _, r := range roles {
		vars = appendSet(vars, r.Vars)
	}
	return append(append(vars, s.vars...), magic)
}

// varsFile returns an entry of vars_files, or nil if it cannot be read before the run. The
// run reports why.
func (ld *load) varsFile(names value.Node, dir string, vars []value.Node) *value.Node {
	for _, n := range items(names) {
		name, err := ld.expand(n, vars)
		if err != nil {
			return nil
		}
		if path := ld.firstFile(candidates(name, filepath.Join(dir, "vars"), dir)); path != "" {
			if root, err := ld.file(path); err == nil && root.Kind == value.Mapping {
				return &root
			}
			return nil
		}
	}
	return nil
}
