package portsource

import (
	"go/ast"
	"go/token"
	"slices"
	"strconv"
	"strings"
)

// use is a place that names a field or a method.
type use struct {
	method     string      // that it is in; empty in any other function
	conditions []condition // under which it is reached
	loops      []string    // the variables of the loops around it
	foreign    bool        // it belongs to something other than the role, as in item.Name
}

// condition is that of an if statement, with the value that it must have.
type condition struct {
	ast.Expr
	holds bool
}

func useAt(n *ast.SelectorExpr, around []ast.Node) (u use) {
	path := append(slices.Clip(around), n)
	for i, outer := range around {
		inner := path[i+1]
		switch outer := outer.(type) {
		case *ast.FuncDecl:
			u.foreign = outer.Recv != nil && !isRole(n.X, outer.Recv)
			if outer.Recv != nil && !outer.Name.IsExported() {
				u.method = outer.Name.Name
			}
		case *ast.IfStmt:
			if inner == outer.Body || inner == outer.Else {
				u.conditions = append(u.conditions, condition{outer.Cond, inner == outer.Body})
			}
		case *ast.BinaryExpr:
			if inner == outer.Y && (outer.Op == token.LAND || outer.Op == token.LOR) {
				u.conditions = append(u.conditions, condition{outer.X, outer.Op == token.LAND})
			}
		case *ast.ForStmt:
			if inner == outer.Body {
				u.loops = append(u.loops, unnamed)
			}
		case *ast.RangeStmt:
			if inner == outer.Body {
				u.loops = append(u.loops, loopVariables(outer)...)
			}
		}
	}
	return u
}

// isRole reports whether an expression in a method stands for the role or its state.
func isRole(x ast.Expr, receiver *ast.FieldList) bool {
	name, ok := x.(*ast.Ident)
	if !ok {
		return fieldOf(x) == "Role"
	}
	return name.Name == "r" || slices.ContainsFunc(receiver.List, func(f *ast.Field) bool { return len(f.Names) == 1 && f.Names[0].Name == name.Name })
}

func loopVariables(loop *ast.RangeStmt) (names []string) {
	for _, x := range []ast.Expr{loop.Key, loop.Value} {
		if name, ok := x.(*ast.Ident); ok && name.Name != "_" {
			names = append(names, name.Name)
		}
	}
	if loop.Value == nil { // the converter leaves out one that is not used
		names = append(names, unnamed)
	}
	return names
}

// Loops has the Go names of the variables of some loops.
type Loops []string

const unnamed = "_"

// HasUnnamed reports whether one of the loops does not show what its variable was called.
func (l Loops) HasUnnamed() bool { return slices.Contains(l, unnamed) }

// Has reports whether one of the names stands for a variable of the original role. If a name was
// taken, the converter has added "Item" to it, and then a number. So userItem was user_item or user,
// and counts for user only if that is undefined.
func (l Loops) Has(variable string, undefined bool) bool {
	if !undefined && strings.HasPrefix(variable, "_") { // the Go name does not show the underscore either
		return false
	}
	variable = strings.ReplaceAll(variable, "_", "")
	return slices.ContainsFunc(l, func(name string) bool {
		name = strings.ReplaceAll(name, "_", "")
		return strings.EqualFold(name, variable) || undefined && strings.EqualFold(strings.TrimRight(name, "0123456789"), variable+"Item")
	})
}

// Without returns the names that stand for none of some variables of the original role.
func (l Loops) Without(variables []string) Loops {
	return slices.DeleteFunc(slices.Clone(l), func(name string) bool {
		return slices.ContainsFunc(variables, func(v string) bool { return Loops{name}.Has(v, true) })
	})
}

// Reach reports whether Go code may get to read a field, and returns the variables of the loops that
// it then is in. Values has the booleans and strings of the fields that are known.
func (s *Source) Reach(field string, values map[string]any) (loops Loops, reached bool) {
	return s.reach(field, values, nil)
}

func (s *Source) reach(name string, values map[string]any, callees []string) (loops []string, reached bool) {
	for _, u := range s.uses[name] {
		ruledOut := slices.ContainsFunc(u.conditions, func(c condition) bool { return s.evaluate(c.Expr, values) == !c.holds })
		if ruledOut || slices.Contains(callees, u.method) {
			continue
		}
		outer, called := []string(nil), true
		if u.method != "" {
			outer, called = s.reach(u.method, values, append(slices.Clip(callees), u.method))
		}
		if called && !u.foreign {
			loops = slices.Concat(loops, outer, u.loops)
		}
		reached = reached || called
	}
	return loops, reached
}

// evaluate returns the value of an expression, or nil if that is not known.
func (s *Source) evaluate(x ast.Expr, values map[string]any) any {
	switch x := x.(type) {
	case *ast.ParenExpr:
		return s.evaluate(x.X, values)
	case *ast.BasicLit:
		if text, err := strconv.Unquote(x.Value); err == nil {
			return text
		}
	case *ast.SelectorExpr:
		_, assigned := s.included[x.Sel.Name]
		if role, ok := x.X.(*ast.Ident); ok && role.Name == "r" && !assigned {
			return values[x.Sel.Name]
		}
	case *ast.UnaryExpr:
		if v, known := s.evaluate(x.X, values).(bool); known && x.Op == token.NOT {
			return !v
		}
	case *ast.BinaryExpr:
		return combine(x.Op, s.evaluate(x.X, values), s.evaluate(x.Y, values))
	}
	return nil
}

func combine(op token.Token, a, b any) any {
	switch {
	case op == token.LAND && (a == false || b == false):
		return false
	case op == token.LOR && (a == true || b == true):
		return true
	case a == nil || b == nil:
		return nil
	case op == token.LAND || op == token.LOR:
		return a
	case op == token.EQL:
		return a == b
	case op == token.NEQ:
		return a != b
	}
	return nil
}
