package captured

import (
	"go/ast"
	"slices"
	"strings"
)

// A function of After need not use its parameter to add work. A struct or a library may have kept the host.

// usesKeptHost reports whether the function, or one that it calls, may reach the host in such a way.
func (b *body) usesKeptHost() bool {
	holders := b.holders()
	isHolder := func(e ast.Expr) bool { return holders[rootOf(withoutAddress(e))] }
	var selected []string
	for part := range b.parts {
		_, isLiteral := part.(*ast.FuncLit) // the others have their own names
		for n := range ast.Preorder(part) {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				selected = append(selected, n.Sel.Name)
			case *ast.CallExpr:
				passesHolder := slices.ContainsFunc(n.Args, isHolder) && b.file.declarationOf(n.Fun) != nil
				if isLiteral && (isHolder(n.Fun) || passesHolder) {
					return true
				}
			}
		}
	}
	return slices.ContainsFunc(selected, func(name string) bool { return b.file.hostFields()[name] })
}

// passesHolder reports whether the arguments include a host and a value that wraps one, as in setup(h, client{h}).
func (b *body) passesHolder() bool {
	isHost := func(e ast.Expr) bool {
		name, plain := e.(*ast.Ident)
		return plain && slices.Contains(b.hosts, name.Name)
	}
	holders := b.holders()
	isHolder := func(e ast.Expr) bool {
		_, isFunction := e.(*ast.FuncLit) // its code is read
		return !isHost(e) && !isFunction && (holders[rootOf(withoutAddress(e))] || b.givesHost(e))
	}
	return slices.ContainsFunc(b.call.Args, isHost) && slices.ContainsFunc(b.call.Args, isHolder)
}

// holders returns the variables around the function that have been made from a host, or that have one.
func (b *body) holders() map[string]bool {
	holders := map[string]bool{}
	if !slices.Contains(b.hosts, rootOf(b.call.Fun)) {
		holders[rootOf(b.call.Fun)] = true
	}
	note := func(values []ast.Expr, variables ...ast.Expr) {
		for _, e := range variables {
			name, plain := e.(*ast.Ident) // for a field, its type decides
			if plain && slices.ContainsFunc(values, b.givesHost) {
				holders[name.Name] = true
			}
		}
	}
	for n := range ast.Preorder(b.declaration) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			note(n.Rhs, n.Lhs...)
		case *ast.RangeStmt:
			note([]ast.Expr{n.X}, n.Value)
		case *ast.ValueSpec:
			for _, name := range n.Names {
				note(n.Values, name)
			}
		}
	}
	delete(holders, "")
	return holders
}

// givesHost reports whether an expression has a host, or a method that adds work to one. Its fields do not count.
func (b *body) givesHost(e ast.Expr) (found bool) {
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			found = found || slices.Contains(b.hosts, n.Name)
		case *ast.SelectorExpr:
			_, plain := n.X.(*ast.Ident)
			return !plain || n.Sel.Name == "Tag" || strings.HasPrefix(n.Sel.Name, "Do")
		}
		return true
	})
	return found
}

// readHostFields implements [File.hostFields].
func (f *File) readHostFields() map[string]bool {
	names := map[string]bool{}
	for _, file := range f.filesWith("Host") {
		for n := range ast.Preorder(file) {
			if s, isStruct := n.(*ast.StructType); isStruct {
				addHostFields(names, s)
			}
		}
	}
	return names
}

func addHostFields(names map[string]bool, s *ast.StructType) {
	for _, field := range s.Fields.List {
		pointer, isPointer := field.Type.(*ast.StarExpr)
		if !isPointer || nameOf(pointer.X) != "Host" {
			continue
		}
		for _, name := range field.Names {
			names[name.Name] = true
		}
	}
}
