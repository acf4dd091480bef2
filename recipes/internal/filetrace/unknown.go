package filetrace

import (
	"go/ast"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Code outside the package may read a file under any name. So this file lists the calls that do not, and takes
// all others for unknown.

var (
	// knownPackage matches the import paths whose reads [IsRead] finds.
	knownPackage = lazyregexp.New(`^(github\.com/hrun-dev/hrun|bytes|cmp|context|crypto/(md5|rand|sha\d+)|encoding|errors|flag|fmt|` +
		`log|maps|math|net/netip|net/url|os/user|path|regexp|runtime|slices|sort|strconv|strings|sync|time|unicode)(/|$)`)

	// knownName matches the functions and methods that read no file, whatever their package.
	knownName = lazyregexp.New(`^(Error|Format|Getenv|Getpid|Getuid|Getwd|Hostname|(Join|Split)HostPort|LookupEnv|Parse(CIDR|IP)|Reveal|Seconds|String|TempDir|UserHomeDir)$`)

	// openType matches the interfaces of known packages, which any code may implement.
	openType = lazyregexp.New(`^(Formatter|Getter|LogValuer|Scanner|\w*(Appender|Marshaler|Stringer|Unmarshaler))$`)

	majorVersion = lazyregexp.New(`/v\d+$`)
)

// isUnknown reports whether the source does not show what a call does.
func (t trace) isUnknown(call *ast.CallExpr, around []ast.Node) bool {
	callee := t.of(call.Fun, around)
	isOwn := len(t.functions[callee]) > 0
	function := ast.Unparen(call.Fun)
	if generic, ok := function.(*ast.IndexExpr); ok {
		function = generic.X
	}
	switch f := function.(type) {
	case *ast.Ident: // without a declaration, it is a type or built in
		_, isVariable := t.types[callee]
		return isVariable && !isOwn
	case *ast.SelectorExpr:
		isOwn = isOwn && !t.isPackage(f.X, around)
		return !isOwn && !knownName().MatchString(f.Sel.Name) && !t.isKnown(f.X, around)
	}
	return false
}

// isKnown reports whether an expression is a known package, or a value from one.
func (t trace) isKnown(e ast.Node, around []ast.Node) bool {
	switch e := e.(type) {
	case *ast.CallExpr:
		isOther := func(arg ast.Expr) bool { return !isLiteralFunction(arg) && !t.isKnown(arg, around) }
		return t.isKnown(e.Fun, around) && (!returnsArgument(e) || !slices.ContainsFunc(e.Args, isOther))
	case *ast.UnaryExpr:
		return t.isKnown(e.X, around)
	case *ast.CompositeLit:
		return t.isKnown(e.Type, around)
	case *ast.IndexExpr:
		return t.isKnown(e.X, around)
	case *ast.SelectorExpr:
		return t.isKnown(e.X, around)
	case *ast.Ident:
		if t.isPackage(e, around) {
			return importsKnown(around[0].(*ast.File), e.Name)
		}
		variable := t.of(e, around)
		return t.known[variable] || t.isOfHrun(variable) || t.isKnownType(t.types[variable], around)
	}
	return false
}

func (t trace) isKnownType(typ ast.Expr, around []ast.Node) bool {
	if pointer, ok := typ.(*ast.StarExpr); ok {
		typ = pointer.X
	}
	imported, ok := typ.(*ast.SelectorExpr)
	return ok && !openType().MatchString(imported.Sel.Name) && importsKnown(around[0].(*ast.File), lastWord(imported.X))
}

// returnsArgument reports whether a generic function may pass on a value of any type.
func returnsArgument(call *ast.CallExpr) bool {
	f, qualified := call.Fun.(*ast.SelectorExpr)
	return qualified && (f.Sel.Name == "Must" || slices.Contains([]string{"cmp", "maps", "slices"}, lastWord(f.X)))
}

func importsKnown(file *ast.File, word string) bool {
	return knownPackage().MatchString(importPath(file, word))
}

// importPath returns that of a package without its major version, or "" if no path ends with its name.
func importPath(file *ast.File, word string) string {
	for _, i := range file.Imports {
		imported := majorVersion().ReplaceAllString(strings.Trim(i.Path.Value, `"`), "")
		local := path.Base(imported)
		if i.Name != nil {
			local = i.Name.Name
		}
		if local == word {
			return imported
		}
	}
	return ""
}
