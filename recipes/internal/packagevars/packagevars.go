// Package packagevars finds, in a recipe's source, the package variables that each build adds to and also reads.
// The variables of main count as such, since they also outlast a build.
// Two builds cannot show those: a counter looks like a random number, and some work only appears with a fact.
//
// It stays within one package, and reports no variable that a build may reset, or may add to only once.
package packagevars

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"slices"
)

// Place is a line in one of a package's files.
type Place struct {
	File string
	Line int
}

// Addition is the first statement that adds to a variable.
type Addition struct {
	Place
	Variable string
}

// Growing takes the text of a directory's files by their names, and the places at which a build has added stages
// or steps. Invalid source counts as empty.
func Growing(sources map[string][]byte, calls []Place) (all []Addition) {
	pkg := parse(sources, calls)
	if !pkg.mayHaveAdditions() {
		return nil
	}
	pkg.resolve()
	for variable, at := range pkg.usesFrom(calls).growing() {
		all = append(all, Addition{pkg.placeOf(at), variable.Name()})
	}
	slices.SortFunc(all, func(a, b Addition) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Variable, b.Variable))
	})
	return all
}

// source is one package.
type source struct {
	positions *token.FileSet
	files     []*ast.File
	names     types.Info
	methods   map[string][]ast.Node // by name
	ofMain    map[types.Object]bool
}

// parse returns the package that has the calls. A directory may also have a generator in package main.
func parse(sources map[string][]byte, calls []Place) *source {
	s := &source{positions: token.NewFileSet()}
	if len(calls) == 0 {
		return s
	}
	own := packageName(sources[calls[0].File])
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		if packageName(sources[name]) != own {
			continue
		}
		file, err := parser.ParseFile(s.positions, name, sources[name], parser.SkipObjectResolution)
		if err == nil {
			s.files = append(s.files, file)
		}
	}
	return s
}

func packageName(text []byte) string {
	file, _ := parser.ParseFile(token.NewFileSet(), "", string(text), parser.PackageClauseOnly) // it is empty after an error
	return file.Name.Name
}

// mayHaveAdditions goes by names, and saves most packages the cost of resolving them.
func (s *source) mayHaveAdditions() bool {
	declared, addedTo := map[string]bool{}, map[string]bool{}
	for _, file := range s.files {
		ast.PreorderStack(file, nil, func(n ast.Node, around []ast.Node) bool {
			spec, isValue := n.(*ast.ValueSpec)
			if isValue && len(around) == 2 { // the file and a declaration
				for _, id := range spec.Names {
					declared[id.Name] = true
				}
			}
			if id := rootOf(targetOfAddition(n)); id != nil {
				addedTo[id.Name] = true
			}
			return true
		})
	}
	for id := range s.declaredInMain() {
		declared[id.Name] = true
	}
	return slices.ContainsFunc(slices.Collect(maps.Keys(addedTo)), func(name string) bool { return declared[name] })
}

// resolve finds what each name refers to. Imports are not loaded, so errors are expected.
func (s *source) resolve() {
	s.names = types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Error: func(error) {}}
	_, _ = config.Check("", s.positions, s.files, &s.names)
	s.ofMain = map[types.Object]bool{}
	for id := range s.declaredInMain() {
		s.ofMain[s.names.Defs[id]] = true
	}
	s.methods = map[string][]ast.Node{}
	for _, file := range s.files {
		for _, declaration := range file.Decls {
			if f, is := declaration.(*ast.FuncDecl); is && f.Recv != nil && f.Body != nil {
				s.methods[f.Name.Name] = append(s.methods[f.Name.Name], f)
			}
		}
	}
}

// declaredInMain returns the variables of main outside its function literals, each with its value or nil.
func (s *source) declaredInMain() map[*ast.Ident]ast.Expr {
	all := map[*ast.Ident]ast.Expr{}
	for _, file := range s.files {
		for _, declaration := range file.Decls {
			f, isFunction := declaration.(*ast.FuncDecl)
			if !isFunction || f.Recv != nil || f.Name.Name != "main" {
				continue
			}
			ast.Inspect(f, func(n ast.Node) bool {
				maps.Copy(all, declaredBy(n))
				_, isLiteral := n.(*ast.FuncLit)
				return !isLiteral
			})
		}
	}
	return all
}

// variableOf returns nil unless the identifier names a package variable, or one of main.
func (s *source) variableOf(id *ast.Ident) *types.Var {
	variable, _ := s.names.Uses[id].(*types.Var)
	if variable == nil || variable.Kind() != types.PackageVar && !s.ofMain[variable] {
		return nil
	}
	return variable
}

func (s *source) placeOf(at token.Pos) Place {
	position := s.positions.Position(at)
	return Place{position.Filename, position.Line}
}
