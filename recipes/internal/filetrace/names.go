package filetrace

import (
	"go/ast"
	"go/token"
	"slices"
)

// name is a variable, a field or a function. The zero value stands for any other expression.
type name struct {
	in   ast.Node // the function that declares a local variable, or nil
	word string   // that of a field or a method begins with a dot
}

func (n name) isValue() bool { return n.word != "" && n.word != "_" && n.word != "err" }

type set map[name]bool

// names is what a package declares.
type names struct {
	types      map[name]ast.Expr // of all variables; nil if the type is not written
	containers set               // variables that a call may fill
	copies     map[name]name     // the variable that is the initial value of another
	functions  map[name][]ast.Node
	ofFunction map[ast.Node]name // a literal has that of its variable, if any
	called     set
}

func namesIn(files []*ast.File) names {
	all := names{map[name]ast.Expr{}, set{}, map[name]name{}, map[name][]ast.Node{}, map[ast.Node]name{}, set{}}
	inspect(files, all.add)
	for function, n := range all.ofFunction {
		all.functions[n] = append(all.functions[n], function)
	}
	return all
}

func (all names) add(n ast.Node, around []ast.Node) {
	declare := func(variable, typ ast.Expr) {
		declared := name{functionAround(around), lastWord(variable)}
		all.types[declared] = typ
		if isContainerType(typ) && !all.isReceiver(declared) {
			all.containers[declared] = true
		}
	}
	switch n := n.(type) {
	case *ast.FuncDecl:
		word := n.Name.Name
		if n.Recv != nil {
			word = "." + word
		}
		all.ofFunction[n] = name{word: word}
	case *ast.Field:
		if functionAround(around) == nil { // it belongs to a type
			return
		}
		for _, id := range n.Names {
			declare(id, n.Type)
		}
	case *ast.ValueSpec:
		for _, id := range n.Names {
			declare(id, n.Type)
		}
		if len(n.Values) > 0 {
			all.copies[all.of(n.Names[0], around)] = all.of(n.Values[0], around)
		}
	case *ast.RangeStmt:
		declare(n.Key, nil)
		declare(n.Value, nil)
	case *ast.AssignStmt:
		for _, to := range n.Lhs {
			if n.Tok == token.DEFINE {
				declare(to, nil)
			}
		}
		if literal, ok := n.Rhs[0].(*ast.FuncLit); ok {
			all.ofFunction[literal] = all.of(n.Lhs[0], around)
		}
	case *ast.CallExpr:
		all.called[all.of(n.Fun, around)] = true
	}
}

// of returns what an expression names. Fields of the same name count as one, except those of hrun's own types.
func (all names) of(e ast.Node, around []ast.Node) name {
	switch e := e.(type) {
	case *ast.Ident:
		for _, outer := range slices.Backward(around) {
			if signatureOf(outer) == nil {
				continue
			}
			if _, declares := all.types[name{outer, e.Name}]; declares {
				return name{outer, e.Name}
			}
		}
		return name{word: e.Name}
	case *ast.SelectorExpr:
		if !all.isOfHrun(all.of(e.X, around)) {
			return name{word: "." + e.Sel.Name}
		}
	case *ast.IndexExpr:
		return all.of(e.X, around)
	case *ast.IndexListExpr:
		return all.of(e.X, around)
	case *ast.SliceExpr:
		return all.of(e.X, around)
	case *ast.StarExpr:
		return all.of(e.X, around)
	case *ast.ParenExpr:
		return all.of(e.X, around)
	}
	return name{}
}

func (all names) isOfHrun(variable name) bool {
	return slices.Contains([]string{"Host", "Play", "Result", "Answer"}, lastWord(all.types[variable]))
}

func (all names) isPackage(e ast.Expr, around []ast.Node) bool {
	_, plain := e.(*ast.Ident)
	_, declared := all.types[all.of(e, around)]
	return plain && !declared
}

func (all names) isImported(n ast.Node, around []ast.Node) bool {
	member, qualified := n.(*ast.SelectorExpr)
	return qualified && all.isPackage(member.X, around)
}

// typeName returns a named type or a pointer to one as it is written, and "" for other types.
func typeName(typ ast.Expr) string {
	switch typ := typ.(type) {
	case *ast.Ident:
		return typ.Name
	case *ast.SelectorExpr:
		return typeName(typ.X) + "." + typ.Sel.Name
	case *ast.StarExpr:
		return "*" + typeName(typ.X)
	}
	return ""
}

// inspect visits each node, with those around it.
func inspect(files []*ast.File, visit func(n ast.Node, around []ast.Node)) {
	for _, f := range files {
		ast.PreorderStack(f, nil, func(n ast.Node, around []ast.Node) bool {
			visit(n, around)
			return true
		})
	}
}

// signatureOf returns nil unless the node is a function.
func signatureOf(n ast.Node) *ast.FuncType {
	switch f := n.(type) {
	case *ast.FuncDecl:
		return f.Type
	case *ast.FuncLit:
		return f.Type
	}
	return nil
}

func functionAround(around []ast.Node) ast.Node {
	for _, n := range slices.Backward(around) {
		if signatureOf(n) != nil {
			return n
		}
	}
	return nil
}

// isReceiver reports whether a variable is that of a method.
func (all names) isReceiver(variable name) bool {
	typ := receiverType(variable.in)
	return typ != nil && typ == all.types[variable]
}

// receiverType returns nil unless the node is a method.
func receiverType(n ast.Node) ast.Expr {
	method, declared := n.(*ast.FuncDecl)
	if !declared || method.Recv.NumFields() != 1 {
		return nil
	}
	return method.Recv.List[0].Type
}

func parameters(function ast.Node) (all []name) {
	for _, field := range signatureOf(function).Params.List {
		for _, id := range field.Names {
			all = append(all, name{function, id.Name})
		}
	}
	return all
}

// takes reports whether a node is a function with a parameter of that type.
func takes(n ast.Node, typ string) bool {
	f := signatureOf(n)
	return f != nil && slices.ContainsFunc(f.Params.List, func(p *ast.Field) bool { return lastWord(p.Type) == typ })
}

// lastWord returns that of an expression such as []recipes.Answer, or "".
func lastWord(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return lastWord(e.X)
	case *ast.ArrayType:
		return lastWord(e.Elt)
	}
	return ""
}
