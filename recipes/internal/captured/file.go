package captured

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"sync"
)

// File is one source file of a recipe.
type File struct {
	lines    *token.FileSet
	syntax   *ast.File
	siblings func() []sibling
	bodies   func() map[int]*body // by the line of the call of After

	hostFields func() map[string]bool // the names of the package's fields that point to a host
	links      func() links
	generics   func() map[generic]bool // of the package
	variables  func() map[string]bool  // likewise
}

// sibling is another file of the package.
type sibling struct {
	source []byte
	syntax func() *ast.File
}

// Parse reads a file. Siblings returns the other files of its package, and may be nil. Invalid source
// counts as empty, since it has been edited after it was compiled.
func Parse(source []byte, siblings func() [][]byte) *File {
	f := &File{lines: token.NewFileSet()}
	if siblings == nil {
		siblings = func() [][]byte { return nil }
	}
	siblings = sync.OnceValue(siblings)
	sources := func() [][]byte { return append([][]byte{source}, siblings()...) }
	f.generics = sync.OnceValue(func() map[generic]bool { return genericsIn(sources()...) })
	f.variables = sync.OnceValue(func() map[string]bool { return variablesIn(sources()...) })
	f.syntax = f.parse(source)
	f.bodies = sync.OnceValue(f.readBodies)
	f.hostFields = sync.OnceValue(f.readHostFields)
	f.links = sync.OnceValue(f.readLinks)
	f.siblings = sync.OnceValue(func() (all []sibling) {
		for _, source := range siblings() {
			all = append(all, sibling{source, sync.OnceValue(func() *ast.File { return f.parse(source) })})
		}
		return all
	})
	return f
}

func (f *File) parse(source []byte) *ast.File {
	syntax, err := parser.ParseFile(f.lines, "", source, parser.SkipObjectResolution)
	if err != nil {
		return &ast.File{Name: ast.NewIdent("_")}
	}
	for _, declaration := range syntax.Decls {
		f.dropTypeArguments(declaration)
	}
	return syntax
}

func (f *File) lineOf(p token.Pos) int { return f.lines.Position(p).Line }

// filesWith returns the file itself, and the siblings that contain one of the texts.
func (f *File) filesWith(texts ...string) []*ast.File {
	files := []*ast.File{f.syntax}
	for _, s := range f.siblings() {
		hasText := slices.ContainsFunc(texts, func(text string) bool { return bytes.Contains(s.source, []byte(text)) })
		if hasText && s.syntax().Name.Name == f.syntax.Name.Name { // an external test is another package
			files = append(files, s.syntax())
		}
	}
	return files
}

// declarationOf returns the package's only function or method that an expression may name, or nil. One in
// the file itself hides those of its siblings.
func (f *File) declarationOf(e ast.Expr) *ast.FuncDecl {
	found := declarationsOf(e, f.syntax)
	if len(found) == 0 && nameOf(e) != "" {
		found = declarationsOf(e, f.filesWith(" "+nameOf(e)+"(", " "+nameOf(e)+"[")...)
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

func declarationsOf(e ast.Expr, files ...*ast.File) (found []*ast.FuncDecl) {
	_, isMethod := e.(*ast.SelectorExpr)
	for _, file := range files {
		for _, d := range file.Decls {
			f, ok := d.(*ast.FuncDecl)
			if ok && f.Name.Name == nameOf(e) && f.Body != nil && (f.Recv != nil) == isMethod {
				found = append(found, f)
			}
		}
	}
	return found
}

// closureOf returns a literal itself, or the only value of a variable in a declaration if that is one, or nil.
func closureOf(e ast.Expr, declaration ast.Node) *ast.FuncLit {
	if id, plain := e.(*ast.Ident); plain {
		values := valuesOf(id.Name, declaration)
		if len(values) != 1 {
			return nil
		}
		e = values[0]
	}
	literal, _ := e.(*ast.FuncLit)
	return literal
}

// functionOf returns the function that an expression in a declaration stands for, or nil.
func (f *File) functionOf(e ast.Expr, declaration ast.Node) *ast.FuncLit {
	_, isMethod := e.(*ast.SelectorExpr)
	if nameOf(e) == "" || !isMethod && declaredIn(declaration)[nameOf(e)] {
		return closureOf(e, declaration)
	}
	if d := f.declarationOf(e); d != nil {
		return &ast.FuncLit{Type: d.Type, Body: d.Body}
	}
	return nil
}

// calleeOf is like [File.functionOf], and also returns the declaration that has the function.
func (f *File) calleeOf(e ast.Expr, declaration ast.Node) (*ast.FuncLit, ast.Node) {
	callee := f.functionOf(e, declaration)
	if callee == nil || closureOf(e, declaration) != nil {
		return callee, declaration
	}
	return callee, f.declarationOf(e)
}

// usesFor returns the uses by the build, and by all of a recipe's code, in the files that matter for the targets.
func (f *File) usesFor(targets []target) (build, run uses) {
	texts := []string{") Build("}
	for _, t := range targets {
		texts = append(texts, t.name)
	}
	files := f.filesWith(texts...)
	runs := func(f *ast.FuncType) bool { return f == nil || builds(f) || takes(f, "Host") || returns(f, "Resolved") }
	return usesOf(files, builds), usesOf(files, runs)
}

func returns(f *ast.FuncType, typeName string) bool {
	return f.Results.NumFields() > 0 && nameOf(f.Results.List[0].Type) == typeName
}
