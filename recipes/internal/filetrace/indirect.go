package filetrace

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// This file follows the values that reach a variable without a plain assignment.

var (
	constructor = lazyregexp.New(`^(make$|[nN]ew)`)

	wrapsWriter = lazyregexp.New(`^New(Encoder|Writer\w*)$`)

	// storesNothing matches the calls that only print, lock, close, write a file or add tasks.
	storesNothing = lazyregexp.New(`^((Print|Log|Debug|Info|Warn|Error|Fatal)(f|ln|w|Attrs|Context)?|R?(Lock|Unlock)|Close|Do(Then)?|Done|Wait|WriteFile)$`)

	fillsFirstArgument = lazyregexp.New(`^([cC]opy(N|Buffer)?|Execute(Template)?|Fprint(f|ln)?)$`)

	// loadsNothing matches the calls of unknown code that bring no data of their own. Any other may fill a variable.
	loadsNothing = lazyregexp.New(`^(Must)?(Check|Del|Delete|Inc|Set|Validate|Verify)$`)

	errorOrCount = lazyregexp.New(`^(_|n|written|err\w*|\w*[eE]rr)$`)

	// plainType matches the types in whose values a call cannot store a file.
	plainType = lazyregexp.New(`^(bool|error|float\d+|string|u?int\d*|context\.Context|\*os\.File|time\.\w+)$`)
)

// fill marks a buffer, a map or a struct whose content has changed.
func (t trace) fill(container name) {
	if container.isValue() && !t.isOfHrun(container) {
		t.holders[container] = true
		t.filled[container] = true
	}
}

// fillAliased follows a store through a parameter, a pointer or a wrapper back to the value that it was made from.
func (t trace) fillAliased(alias name, value ast.Node, around []ast.Node) {
	if call, ok := value.(*ast.CallExpr); ok && len(call.Args) > 0 && wrapsWriter().MatchString(lastWord(call.Fun)) {
		t.fillAliased(alias, call.Args[0], around)
		return
	}
	if pointer, ok := value.(*ast.UnaryExpr); ok && pointer.Op == token.AND {
		value = pointer.X
	}
	if t.isImported(value, around) { // such as os.Stdout
		return
	}
	if t.filled[alias] {
		t.fill(t.of(value, around))
	}
	if t.partial[alias] {
		t.fillField(t.of(value, around))
	}
}

// fillThrough follows a store into a part of a variable, such as an element or a field.
func (t trace) fillThrough(part ast.Expr, value ast.Node, around []ast.Node) {
	switch part := part.(type) {
	case *ast.SelectorExpr:
		if t.holds(value, around) {
			t.fillField(t.of(rootOf(part), around))
		}
	case *ast.IndexExpr, *ast.StarExpr:
		if t.holds(value, around) {
			t.fill(t.of(part, around))
		}
	}
}

// fillField marks a struct, but not its other fields.
func (t trace) fillField(of name) {
	if t.containers[of] && !t.isOfHrun(of) {
		t.partial[of] = true
	}
}

// holdsInField reports whether a node uses such a struct as a whole.
func (t trace) holdsInField(n ast.Node, around []ast.Node) bool {
	_, selects := around[len(around)-1].(*ast.SelectorExpr)
	return !selects && t.partial[t.of(n, around)]
}

// fillByCall follows a call of another package, as in io.Copy(buffer, file) or buffer.Write(text).
func (t trace) fillByCall(call *ast.CallExpr, around []ast.Node) {
	word := lastWord(call.Fun)
	mayLoad := t.counted >= Possible && t.isUnknown(call, around)
	if keepsResult(around) && !mayLoad || storesNothing().MatchString(word) {
		return
	}
	var targets []name
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && !t.isPackage(method.X, around) {
		receiver := t.of(method.X, around)
		if !keepsResult(around) || t.isLocalContainer(receiver) {
			targets = append(targets, receiver)
		}
	}
	args := slices.DeleteFunc(slices.Clone(call.Args), func(arg ast.Expr) bool { return lastWord(arg) == "ctx" })
	if fillsFirstArgument().MatchString(word) {
		args = args[:min(len(args), 1)]
	}
	for _, arg := range args {
		if variable := t.of(arg, around); t.containers[variable] {
			targets = append(targets, variable)
		}
	}
	if len(targets) == 0 || !t.passesValue(call, around) {
		return
	}
	holds := func(e ast.Expr) bool { return t.holds(e, around) }
	if loadsNothing().MatchString(word) && !holds(call.Fun) && !slices.ContainsFunc(call.Args, holds) {
		return
	}
	for _, target := range targets {
		t.fill(target)
	}
}

// isLocalContainer reports whether a function has made a variable itself. One that it was given, such as a store,
// is more likely to return a file than to keep it.
func (t trace) isLocalContainer(variable name) bool {
	return t.containers[variable] && variable.in != nil && !slices.Contains(parameters(variable.in), variable)
}

// returnsContainer reports whether a value is from one of the package's functions, and a call may change it.
func (t trace) returnsContainer(value ast.Node, around []ast.Node) bool {
	call, ok := value.(*ast.CallExpr)
	return ok && slices.ContainsFunc(t.functions[t.of(call.Fun, around)], func(function ast.Node) bool {
		results := signatureOf(function).Results
		return results.NumFields() > 0 && isContainerType(results.List[0].Type)
	})
}

// feedCallbacks follows a call of another package into the functions that it gets, as in fs.WalkDir.
func (t trace) feedCallbacks(call *ast.CallExpr, around []ast.Node) {
	for _, arg := range call.Args {
		if !isLiteralFunction(arg) || !t.passesValue(call, around) {
			continue
		}
		for _, parameter := range parameters(arg) {
			t.fill(parameter)
		}
	}
}

// passesValue is like [trace.holds], but does not look into callbacks, or at a call that gets a play or a host.
func (t trace) passesValue(call *ast.CallExpr, around []ast.Node) bool {
	isOfHrun := func(e ast.Expr) bool { return t.isOfHrun(t.of(e, around)) }
	if isOfHrun(rootOf(call)) || slices.ContainsFunc(call.Args, isOfHrun) {
		return false
	}
	plain := *call
	plain.Args = slices.DeleteFunc(slices.Clone(call.Args), isLiteralFunction)
	return t.holds(&plain, around)
}

// conditionsAround returns what decides whether a statement runs, within its function.
func conditionsAround(around []ast.Node) (all []ast.Expr) {
	for _, n := range around {
		switch n := n.(type) {
		case *ast.FuncLit:
			all = nil
		case *ast.IfStmt:
			all = append(all, n.Cond)
		case *ast.ForStmt:
			all = append(all, n.Cond)
		case *ast.RangeStmt:
			all = append(all, n.X)
		case *ast.SwitchStmt:
			all = append(all, n.Tag)
		case *ast.CaseClause:
			all = append(all, n.List...)
		}
	}
	return slices.DeleteFunc(all, func(e ast.Expr) bool { return e == nil })
}

// keepsResult reports whether a call is made for a value, other than an error or a count of bytes.
func keepsResult(around []ast.Node) bool {
	last := len(around) - 1
	switch parent := around[last].(type) {
	case *ast.ExprStmt, *ast.GoStmt, *ast.DeferStmt:
		return false
	case *ast.AssignStmt:
		return slices.ContainsFunc(parent.Lhs, func(to ast.Expr) bool { return !errorOrCount().MatchString(lastWord(to)) })
	case *ast.BinaryExpr:
		return lastWord(parent.Y) != "nil"
	case *ast.ReturnStmt:
		results := signatureOf(functionAround(around)).Results
		return results.NumFields() == 0 || lastWord(results.List[0].Type) != "error"
	case *ast.CallExpr:
		return !slices.Contains([]string{"AddError", "Must", "check", "must"}, lastWord(parent.Fun)) || keepsResult(around[:last])
	}
	return true
}

// isContainerType reports whether a call may change a variable of that type. The type may be nil.
func isContainerType(typ ast.Expr) bool {
	return typ != nil && !plainType().MatchString(typeName(typ))
}

func makesContainer(value ast.Node) bool {
	switch value := value.(type) {
	case *ast.CompositeLit:
		return true
	case *ast.UnaryExpr:
		return value.Op == token.AND
	case *ast.CallExpr:
		return constructor().MatchString(lastWord(value.Fun))
	}
	return false
}

func isLiteralFunction(e ast.Expr) bool { return signatureOf(e) != nil }

// rootOf returns the start of a chain of calls and fields.
func rootOf(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.CallExpr:
		return rootOf(e.Fun)
	case *ast.SelectorExpr:
		return rootOf(e.X)
	}
	return e
}
