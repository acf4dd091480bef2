package captured

import (
	"go/ast"
	"go/token"
	"slices"
)

// A function may alter its own copy of a value without any effect. Copies are shallow, so only their
// direct fields and elements count.

// copiedFields returns the fields of the receiver, if an expression names a method that gets a
// copy of it. An embedded struct may be behind a pointer, so its fields do not count.
func (f *File) copiedFields(e ast.Expr) (fields []place) {
	_, isMethod := e.(*ast.SelectorExpr)
	if !isMethod || f.declarationOf(e) == nil {
		return nil
	}
	receiver := f.declarationOf(e).Recv.List[0]
	typeName, isValue := receiver.Type.(*ast.Ident)
	if !isValue || len(receiver.Names) == 0 {
		return nil
	}
	for _, field := range f.fieldsOf(typeName.Name) {
		for _, name := range field.Names {
			fields = append(fields, place{holder: receiver.Names[0].Name, name: name.Name})
		}
	}
	return fields
}

// fieldsOf returns nil unless the package declares the name as a struct.
func (f *File) fieldsOf(typeName string) []*ast.Field {
	for _, file := range f.filesWith(typeName + " struct") {
		for _, d := range file.Decls {
			general, ok := d.(*ast.GenDecl)
			if !ok {
				continue
			}
			for _, spec := range general.Specs {
				if s := structNamed(spec, typeName); s != nil {
					return s.Fields.List
				}
			}
		}
	}
	return nil
}

func structNamed(spec ast.Spec, name string) *ast.StructType {
	t, isType := spec.(*ast.TypeSpec)
	if !isType || t.Name.Name != name {
		return nil
	}
	s, _ := t.Type.(*ast.StructType)
	return s
}

// isField reports whether an expression is like c.text.
func isField(e ast.Expr) bool {
	field, selects := e.(*ast.SelectorExpr)
	if !selects {
		return false
	}
	_, plain := field.X.(*ast.Ident)
	return plain
}

// isElement reports whether an expression is like lines[i].
func isElement(e ast.Expr) bool {
	element, isIndex := e.(*ast.IndexExpr)
	if !isIndex {
		return false
	}
	_, plain := element.X.(*ast.Ident)
	return plain
}

// hasIndex reports whether an expression goes through a map or a slice, which a copy shares.
func hasIndex(e ast.Expr) bool {
	field, selects := e.(*ast.SelectorExpr)
	if selects {
		return hasIndex(field.X)
	}
	_, isIndex := e.(*ast.IndexExpr)
	return isIndex
}

func isClone(e ast.Expr) bool {
	call, isCall := e.(*ast.CallExpr)
	return isCall && nameOf(call.Fun) == "Clone" && slices.Contains([]string{"bytes", "maps", "slices"}, rootOf(call.Fun))
}

// clonedIn returns the positions from which the parameters of a function always have a clone, by their names.
func clonedIn(f *ast.FuncDecl) map[string]token.Pos {
	cloned := map[string]token.Pos{}
	for _, s := range f.Body.List {
		assignment, assigns := s.(*ast.AssignStmt)
		if !assigns || !isClone(assignment.Rhs[0]) {
			continue
		}
		name, plain := assignment.Lhs[0].(*ast.Ident)
		if plain && len(valuesOf(name.Name, f.Body)) == 1 {
			cloned[name.Name] = assignment.Pos()
		}
	}
	return cloned
}
