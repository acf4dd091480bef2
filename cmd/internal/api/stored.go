package main

import (
	"errors"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
)

// storedFile is relative to the module's root.
const storedFile = "cmd/internal/api/stored.txt"

const storedHeader = `# The types of tasks and actions, and the types that those contain, each with its fields. Saved
# plans hold digests of these names, private ones too, so renaming one makes users' plans out of date.
# Rollbacks and distributed runs also use the name of the package, but not its path.
# "go tool mage docs" adds names. Remove one by hand, and only if no plan can contain it.
`

// storedNames maps a type, as in tasks/file.Content, to the names of its fields.
type storedNames map[string][]string

// findStoredNames follows the fields of all tasks and actions, as package definition does with values.
func findStoredNames(m *module) storedNames {
	finder := storedFinder{module: m, found: storedNames{}, interfaces: map[*types.Interface]bool{}}
	if tasks := m.byPath[m.path+"/tasks"]; tasks != nil {
		finder.follow(tasks.types.Scope().Lookup("Task").Type())
		finder.follow(tasks.types.Scope().Lookup("Action").Type())
	}
	return finder.found
}

type storedFinder struct {
	module     *module
	found      storedNames
	interfaces map[*types.Interface]bool // whose implementations have been followed
}

func (f storedFinder) follow(t types.Type) {
	named, isNamed := types.Unalias(t).(*types.Named)
	if isNamed && !f.isData(named) {
		return
	}
	switch shape := t.Underlying().(type) {
	case *types.Interface:
		f.followImplementations(shape)
	case *types.Struct:
		if isNamed && !hasLock(shape) {
			f.add(named)
		}
	case *types.Map:
		f.follow(shape.Key())
		f.follow(shape.Elem())
	case *types.Chan: // not data
	case interface{ Elem() types.Type }:
		if !isNamed || !types.Identical(shape.Elem(), t) {
			f.follow(shape.Elem())
		}
	}
}

// hasLock reports whether a struct has a field from package sync. A digest leaves such a struct out.
func hasLock(s *types.Struct) bool {
	for field := range s.Fields() {
		named, isNamed := types.Unalias(field.Type()).(*types.Named)
		if isNamed && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == "sync" {
			return true
		}
	}
	return false
}

// isData reports whether a type is the module's own, and not the state of a run. A task that
// refers to such state stands for other tasks, and a plan holds those instead.
func (f storedFinder) isData(t *types.Named) bool {
	if t.Obj().Pkg() == nil || f.module.byPath[t.Obj().Pkg().Path()] == nil {
		return false
	}
	path := f.module.short(t.Obj().Pkg().Path())
	engine := []string{"recipes", "internal/program", "internal/ansible/interp", "internal/ansible/vars", "internal/ansible/project", "internal/ansible/module", "internal/jinja"}
	return !slices.Contains(engine, path) && !isAboveTasks(path)
}

// isAboveTasks reports whether a package belongs to the runner or to a command.
func isAboveTasks(path string) bool {
	top, _, _ := strings.Cut(path, "/")
	return top == "runner" || top == "cmd"
}

// followImplementations leaves out the empty interface, which holds only plain values.
func (f storedFinder) followImplementations(wanted *types.Interface) {
	if wanted.Empty() || f.interfaces[wanted] {
		return
	}
	f.interfaces[wanted] = true
	for _, p := range f.module.packages {
		isSample := p.Name == "main" || strings.HasSuffix(p.Name, "test")
		if isSample || isAboveTasks(f.module.short(p.ImportPath)) {
			continue
		}
		for _, name := range p.types.Scope().Names() {
			named, isNamed := p.types.Scope().Lookup(name).Type().(*types.Named)
			if isNamed && named.Obj().Name() == name && !types.IsInterface(named) && hasMethods(named, wanted) {
				f.add(named)
			}
		}
	}
}

// hasMethods is like types.Implements. For a generic type, it compares only the names.
func hasMethods(t *types.Named, wanted *types.Interface) bool {
	if t.TypeParams().Len() == 0 {
		return types.Implements(types.NewPointer(t), wanted)
	}
	for method := range wanted.Methods() {
		if found, _, _ := types.LookupFieldOrMethod(t, true, method.Pkg(), method.Name()); found == nil {
			return false
		}
	}
	return true
}

func (f storedFinder) add(t *types.Named) {
	name := f.module.short(t.Obj().Pkg().Path()) + "." + t.Obj().Name()
	if _, seen := f.found[name]; seen {
		return
	}
	f.found[name] = nil
	fields, isStruct := t.Underlying().(*types.Struct)
	if !isStruct {
		f.follow(t.Underlying())
		return
	}
	for i := range fields.NumFields() {
		if reflect.StructTag(fields.Tag(i)).Get("definition") != "-" {
			f.found[name] = append(f.found[name], fields.Field(i).Name())
			f.follow(fields.Field(i).Type())
		}
	}
}

// readStoredNames returns no names if there is no list.
func readStoredNames(root string) (storedNames, error) {
	text, err := os.ReadFile(filepath.Join(root, storedFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	names := storedNames{}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			names[words[0]] = words[1:]
		}
	}
	return names, nil
}

// without returns the types and the fields that other lacks, sorted.
func (s storedNames) without(other storedNames) (missing []string) {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		fields, exists := other[name]
		if !exists {
			missing = append(missing, name)
			continue
		}
		for _, field := range s[name] {
			if !slices.Contains(fields, field) {
				missing = append(missing, name+"."+field)
			}
		}
	}
	return missing
}

// writeStoredNames updates the list, unless that would drop a name.
func writeStoredNames(root string, current storedNames) error {
	listed, err := readStoredNames(root)
	if err != nil {
		return err
	}
	if lost := listed.without(current); lost != nil {
		return errors.New("saved plans hold these names; see " + storedFile + ":\n" + strings.Join(lost, "\n"))
	}
	var text strings.Builder
	text.WriteString(storedHeader)
	for _, name := range slices.Sorted(maps.Keys(current)) {
		text.WriteString(strings.Join(append([]string{name}, current[name]...), " ") + "\n")
	}
	return os.WriteFile(filepath.Join(root, storedFile), []byte(text.String()), 0o644)
}
