package captured

import (
	"go/ast"
	"go/token"
	"slices"
)

// Shared is what the functions of one call read during the run, and what the build may overwrite before that. The call
// is one of Host.After or facts.Use, or has a Deferred task.
type Shared struct {
	// Variable gets a value for each host or each turn of a loop, in Line, but is declared outside that. It may be empty.
	Variable string
	Line     int

	Receiver string // the type of the pointer that they read from; may be empty

	read, set map[string]bool // its fields; read has "" if they use it whole
}

// Has reports whether the functions read a field of the receiver that they do not set themselves.
func (s Shared) Has(field string) bool { return (s.read[field] || s.read[""]) && !s.set[field] }

// Shared returns that of the file's calls, by their lines.
func (f *File) Shared() map[int]Shared {
	found := map[int]Shared{}
	ast.PreorderStack(f.syntax, nil, func(n ast.Node, around []ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		late := lateArguments(call)
		if len(late) == 0 {
			return true
		}
		s := Shared{Receiver: pointerReceiverOf(around[1]), read: map[string]bool{}, set: map[string]bool{}}
		for _, e := range late {
			var code ast.Node = e
			hidesReceiver := false
			if closure := closureOf(e, around[1]); closure != nil {
				code = closure
				hidesReceiver = declaredIn(closure)[receiverOf(around[1])]
				f.findVariable(&s, closure, around)
			}
			if s.Receiver != "" && !hidesReceiver {
				f.readFields(&s, code, receiverOf(around[1]), map[*ast.FuncDecl]bool{})
			}
		}
		found[f.lineOf(call.Lparen)] = s
		return true
	})
	return found
}

// lateArguments returns the functions of a call that run after the build.
func lateArguments(call *ast.CallExpr) (late []ast.Expr) {
	switch name := nameOf(call.Fun); {
	case name == "After" && len(call.Args) == 2:
		return call.Args[1:]
	case name == "Use" && len(call.Args) >= 5:
		return call.Args[4:5]
	}
	for _, e := range call.Args {
		task, ok := e.(*ast.CompositeLit)
		if !ok {
			continue
		}
		for _, field := range task.Elts {
			if pair, ok := field.(*ast.KeyValueExpr); ok && nameOf(pair.Key) == "Make" {
				late = append(late, pair.Value)
			}
		}
	}
	return late
}

// pointerReceiverOf returns the type of a method's receiver, or "" unless that is a pointer which the method keeps.
func pointerReceiverOf(declaration ast.Node) string {
	name := receiverOf(declaration)
	if name == "" || len(valuesOf(name, declaration)) > 1 {
		return ""
	}
	pointer, ok := declaration.(*ast.FuncDecl).Recv.List[0].Type.(*ast.StarExpr)
	if !ok {
		return ""
	}
	return nameOf(pointer)
}

// readFields notes what some code does with a receiver, and follows the methods that it uses.
func (f *File) readFields(s *Shared, code ast.Node, receiver string, followed map[*ast.FuncDecl]bool) {
	ast.Inspect(code, func(n ast.Node) bool {
		for _, w := range writesOf(n) {
			if names := namesOf(w.to); rootOf(w.to) == receiver {
				for _, name := range names {
					s.set[name] = true
				}
			}
		}
		switch n := n.(type) {
		case *ast.Ident:
			s.read[""] = s.read[""] || n.Name == receiver
		case *ast.SelectorExpr:
			if holder, ok := n.X.(*ast.Ident); !ok || holder.Name != receiver {
				return true
			}
			s.read[n.Sel.Name] = true
			if method := f.declarationOf(n); method != nil && !followed[method] && receiverOf(method) != "" {
				followed[method] = true
				f.readFields(s, method.Body, receiverOf(method), followed)
			}
			return false
		}
		return true
	})
}

// findVariable looks at the loops and the role around a call. A function within that role, such as the work of a
// block, is only called once for the role's variables.
func (f *File) findVariable(s *Shared, late *ast.FuncLit, around []ast.Node) {
	role := slices.IndexFunc(around, func(n ast.Node) bool { return roleBody(n) != nil })
	for i, n := range slices.Backward(around) {
		body := loopBody(n)
		if i == role {
			body = roleBody(n)
		}
		if body == nil {
			continue
		}
		own := declaredIn(n)
		for _, statement := range body.List {
			for _, name := range varyingTargets(statement, own) {
				if !own[name] && name != "err" && name != "_" && onlyReads(late, name) {
					s.Variable = name
					s.Line = f.lineOf(statement.Pos())
					return
				}
			}
		}
	}
}

// loopBody returns nil for another node.
func loopBody(n ast.Node) *ast.BlockStmt {
	switch n := n.(type) {
	case *ast.RangeStmt:
		return n.Body
	case *ast.ForStmt:
		return n.Body
	}
	return nil
}

// roleBody returns nil for another node.
func roleBody(n ast.Node) *ast.BlockStmt {
	function, _ := n.(*ast.FuncLit)
	if d, ok := n.(*ast.FuncDecl); ok {
		function = &ast.FuncLit{Type: d.Type, Body: d.Body}
	}
	if function == nil || !takes(function.Type, "Host") || takes(function.Type, "Result") {
		return nil
	}
	return function.Body
}

// varyingTargets returns the variables that a statement always replaces with a value from one of some others.
func varyingTargets(statement ast.Stmt, from map[string]bool) (names []string) {
	if condition, ok := statement.(*ast.IfStmt); ok {
		statement = condition.Init
	}
	var values []ast.Expr
	var targets []write
	switch s := statement.(type) {
	case *ast.ExprStmt:
		values = []ast.Expr{s.X}
	case *ast.AssignStmt:
		values = s.Rhs
		if s.Tok == token.ASSIGN {
			targets = writesOf(s)
		}
	}
	varies := false
	for _, e := range values {
		varies = varies || mentionsAny(e, from)
		if call, ok := e.(*ast.CallExpr); ok && len(call.Args) == 2 && slices.Contains([]string{"Decode", "Bind"}, nameOf(call.Fun)) {
			targets = append(targets, writesOf(call.Args[1])...)
		}
	}
	for _, w := range targets {
		if id, plain := w.to.(*ast.Ident); plain && varies && !w.addsUp {
			names = append(names, id.Name)
		}
	}
	return names
}

// mentionsAny reports whether code has one of some variables.
func mentionsAny(code ast.Node, names map[string]bool) (found bool) {
	ast.PreorderStack(code, []ast.Node{nil}, func(n ast.Node, around []ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && names[id.Name] && isVariable(id, around[len(around)-1]) {
			found = true
		}
		return true
	})
	return found
}

// isVariable reports whether a name is not that of a field.
func isVariable(id *ast.Ident, parent ast.Node) bool {
	switch p := parent.(type) {
	case *ast.SelectorExpr:
		return p.Sel != id
	case *ast.KeyValueExpr:
		return p.Key != id
	}
	return true
}

// onlyReads reports whether a function uses a variable from outside it, and does not set it.
func onlyReads(function *ast.FuncLit, name string) bool {
	return mentionsAny(function, map[string]bool{name: true}) && len(valuesOf(name, function)) == 0
}
