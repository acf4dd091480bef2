package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// export is one thing that another module can use.
type export struct {
	name      string    // such as "recipes/vm.Recipe.Build"
	signature string    // such as "method func(*recipes.Play) error"
	pos       token.Pos // of the declared name

	deprecated, unsupported bool
}

// lister finds the exports of a module.
type lister struct {
	*module
	names   *typeNames
	exports []export
}

func listExports(m *module, names *typeNames) []export {
	l := &lister{module: m, names: names}
	for _, p := range m.packages {
		if !p.importable() || p.isExample() {
			continue
		}
		unsupported := slices.ContainsFunc(p.files, func(f *ast.File) bool { return paragraph(f.Doc, "Unsupported: ") != "" })
		in := export{name: m.short(p.ImportPath), signature: "package", unsupported: unsupported}
		l.exports = append(l.exports, in)
		for _, name := range p.types.Scope().Names() {
			if obj := p.types.Scope().Lookup(name); obj.Exported() {
				l.object(in, obj)
			}
		}
	}
	return l.exports
}

// child returns the export for a member of in, without a signature.
func (l *lister) child(in export, obj types.Object) export {
	return export{name: in.name + "." + obj.Name(), pos: obj.Pos(), deprecated: in.deprecated || l.isDeprecated(obj), unsupported: in.unsupported}
}

func (l *lister) object(in export, obj types.Object) {
	e := l.child(in, obj)
	switch obj.(type) {
	case *types.Const:
		l.value(e, "const ", obj.Type(), nil)
	case *types.Var:
		l.value(e, "var ", obj.Type(), nil)
	case *types.Func:
		l.value(e, "", obj.Type(), nil)
	case *types.TypeName:
		l.definition(e, types.Unalias(obj.Type()))
	}
}

// value lists something that has a type. A program can also use the members of the
// hidden types in it, so those are listed below its name, unless its deprecation notice
// disclaims them. Open has the hidden types that are being listed.
func (l *lister) value(e export, kind string, t types.Type, open []types.Type) {
	p := printer{names: l.names}
	e.signature = kind + p.print(t)
	l.exports = append(l.exports, e)
	if strings.Contains(l.deprecated[e.pos], "its types are internal") {
		return
	}
	for _, hidden := range p.hidden {
		if !slices.Contains(open, hidden) {
			l.members(e, hidden, append(slices.Clip(open), hidden))
		}
	}
}

func (l *lister) definition(e export, t types.Type) {
	kind := "type"
	if named, ok := t.(*types.Named); ok {
		kind += (&printer{names: l.names}).typeParameters(named.TypeParams())
	}
	switch u := t.Underlying().(type) {
	case *types.Struct:
		e.signature = kind + " struct"
		l.exports = append(l.exports, e)
		if types.Comparable(t) { // a new field can end that
			e.signature = "comparable"
			l.exports = append(l.exports, e)
		}
	case *types.Interface:
		e.signature = kind + " interface{" + requiredMethods(u) + "}"
		l.exports = append(l.exports, e)
	default:
		l.value(e, kind+" ", u, nil)
	}
	l.members(e, t, nil)
}

// requiredMethods is part of an interface's own line, because a new method breaks the
// types that implement it. Other modules cannot implement one with unexported methods.
func requiredMethods(t *types.Interface) string {
	var names []string
	for method := range t.Methods() {
		if !method.Exported() {
			return "sealed"
		}
		names = append(names, method.Name())
	}
	return strings.Join(names, ", ")
}

// members lists the fields and methods of a type, including promoted ones.
func (l *lister) members(in export, t types.Type, open []types.Type) {
	for _, name := range fieldNames(t, map[types.Type]bool{}) {
		obj, path, _ := types.LookupFieldOrMethod(t, true, nil, name) // it may be shadowed or ambiguous
		if field, ok := obj.(*types.Var); ok {
			kind := "field "
			if len(path) > 1 { // a struct literal cannot set it
				kind = "promoted field "
			}
			l.value(l.child(in, field), kind, field.Type(), open)
		}
	}
	ofValue, all := types.NewMethodSet(t), types.NewMethodSet(types.NewPointer(t))
	if all.Len() == 0 { // an interface or a pointer
		all = ofValue
	}
	for selection := range all.Methods() {
		if method := selection.Obj(); method.Exported() {
			kind := "method "
			if ofValue.Lookup(nil, method.Name()) == nil {
				kind = "pointer method "
			}
			l.value(l.child(in, method), kind, selection.Type(), open)
		}
	}
}

// fieldNames returns the names of the exported fields of a struct and of those it embeds.
func fieldNames(t types.Type, seen map[types.Type]bool) []string {
	if pointer, ok := types.Unalias(t).(*types.Pointer); ok {
		t = pointer.Elem()
	}
	s, ok := t.Underlying().(*types.Struct)
	if !ok || seen[s] {
		return nil
	}
	seen[s] = true
	var names []string
	for field := range s.Fields() {
		if field.Exported() {
			names = append(names, field.Name())
		}
		if field.Embedded() {
			names = append(names, fieldNames(field.Type(), seen)...)
		}
	}
	return names
}
