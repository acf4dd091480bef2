package captured

import (
	"go/ast"
	"slices"
	"sync"
)

// Functions often pass on a value under the same name, so a namesake usually counts as the same variable. But a
// receiver, or a value that a function makes itself, only reaches the code that is linked to that function.

// users are the top-level declarations that use a name in some way. One is nil if the name is that of a field.
type users []ast.Node

func (all users) with(d ast.Node) users {
	if slices.Contains(all, d) {
		return all
	}
	return append(all, d)
}

// userOf returns the element of [users] for an expression.
func userOf(e ast.Expr, around []ast.Node) ast.Node {
	if p := placeOf(e); p.holder != "" || p.name != rootOf(e) {
		return nil
	}
	return around[1]
}

// mayShare reports whether a name in a user may stand for the same value as in another declaration.
func (f *File) mayShare(name string, user, other ast.Node) bool {
	if user == nil || user == other {
		return true
	}
	if name != receiverOf(user) {
		if values := valuesOf(name, user); len(values) == 0 || !isNew(values) {
			return true
		}
	}
	l := f.links()
	isGlobal := len(l.declarations[name]) > 0 // a local variable may hide it in only a part of the user
	return isGlobal || l.leads(user, other) || l.leads(other, user) || l.areInOneBuild(user, other)
}

// links is how the top-level declarations of a package refer to each other.
type links struct {
	declarations map[string][]ast.Node // by name; methods have that of their type
	reach        map[ast.Node]func() map[ast.Node]bool
	open         map[ast.Node]bool // see [buildsUnknown]
}

// readLinks implements [File.links].
func (f *File) readLinks() links {
	l := links{map[string][]ast.Node{}, map[ast.Node]func() map[ast.Node]bool{}, map[ast.Node]bool{}}
	for _, file := range f.filesWith("") {
		for _, d := range file.Decls {
			for _, name := range topLevelNames(d) {
				l.declarations[name] = append(l.declarations[name], d)
			}
			l.reach[d] = sync.OnceValue(func() map[ast.Node]bool { return l.follow(d, map[ast.Node]bool{}) })
			l.open[d] = buildsUnknown(d)
		}
	}
	return l
}

// follow adds a declaration, and all that it names directly or indirectly.
func (l links) follow(d ast.Node, seen map[ast.Node]bool) map[ast.Node]bool {
	if seen[d] {
		return seen
	}
	seen[d] = true
	for n := range ast.Preorder(d) {
		if id, ok := n.(*ast.Ident); ok {
			for _, named := range l.declarations[id.Name] {
				l.follow(named, seen)
			}
		}
	}
	return seen
}

// leads reports whether one declaration may run the code of another, or have a value of its type.
func (l links) leads(from, to ast.Node) bool {
	for d := range l.reach[from]() {
		if d == to || l.open[d] {
			return true
		}
	}
	return false
}

// areInOneBuild reports whether a function of a build reaches two declarations, and so may pass a value between them.
func (l links) areInOneBuild(a, b ast.Node) bool {
	for d, reach := range l.reach {
		fn, isFunction := d.(*ast.FuncDecl)
		if isFunction && builds(fn.Type) && reach()[a] && reach()[b] {
			return true
		}
	}
	return false
}

// buildsUnknown reports whether code may have a recipe or a role that it does not name, as in an interface.
func buildsUnknown(code ast.Node) (found bool) {
	ast.PreorderStack(code, nil, func(n ast.Node, around []ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			_, selected := around[len(around)-1].(*ast.SelectorExpr)
			found = found || selected && slices.Contains([]string{"Build", "Named"}, n.Name) || n.Name == "Recipe" || n.Name == "Role"
		case *ast.Field:
			found = found || nameOf(n.Type) == "RoleFunc"
		case *ast.FuncType:
			switch around[len(around)-1].(type) {
			case *ast.FuncDecl, *ast.FuncLit:
			default:
				found = found || takes(n, "Play") || takes(n, "Host")
			}
		}
		return !found
	})
	return found
}

func topLevelNames(d ast.Decl) (names []string) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv.NumFields() == 0 {
			return []string{d.Name.Name}
		}
		for n := range ast.Preorder(d.Recv.List[0].Type) {
			if id, ok := n.(*ast.Ident); ok {
				return []string{id.Name}
			}
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, spec.Name.Name)
			case *ast.ValueSpec:
				for _, id := range spec.Names {
					names = append(names, id.Name)
				}
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "_" })
}
