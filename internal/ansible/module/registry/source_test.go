package registry

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// source is the code of all modules. References are resolved by name alone, so a module may seem to
// use a little more than it does.
type source struct {
	files *token.FileSet
	decls map[symbol][]ast.Node // outside the schemas
	runs  map[string]code       // the field Run, by the module's name
}

// symbol is a name in a package. A method belongs to its type.
type symbol struct{ pkg, name string }

type code struct {
	pkg  string
	node ast.Node
}

func readSource(t *testing.T) source {
	s := source{token.NewFileSet(), map[symbol][]ast.Node{}, map[string]code{}}
	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") || filepath.Dir(path) == ".." {
			return err
		}
		file, err := parser.ParseFile(s.files, path, nil, parser.SkipObjectResolution)
		switch {
		case err != nil:
		case filepath.Base(path) == "schema.go":
			s.addSchema(file)
		default:
			s.add(file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	// yum_repository shares the names of its options with a built-in task.
	shared, err := parser.ParseFile(s.files, "../../../hosttask/rpmconf/section.go", nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	s.add(shared)
	return s
}

func (s source) add(file *ast.File) {
	ast.Inspect(file, func(n ast.Node) bool {
		var names []*ast.Ident
		switch n := n.(type) {
		case *ast.FuncDecl:
			names = []*ast.Ident{n.Name}
			if n.Recv != nil {
				names = all[*ast.Ident](n.Recv.List[0].Type)[:1]
			}
		case *ast.ValueSpec:
			names = n.Names
		case *ast.TypeSpec:
			names = []*ast.Ident{n.Name}
		}
		for _, name := range names {
			key := symbol{file.Name.Name, name.Name}
			s.decls[key] = append(s.decls[key], n)
		}
		return names == nil
	})
}

func (s source) addSchema(file *ast.File) {
	for _, literal := range all[*ast.CompositeLit](file) {
		fields := map[string]ast.Expr{}
		for _, e := range literal.Elts {
			if pair, ok := e.(*ast.KeyValueExpr); ok {
				fields[all[*ast.Ident](pair)[0].Name] = pair.Value
			}
		}
		if fields["Names"] != nil && fields["Run"] != nil {
			s.runs[texts(fields["Names"])[0]] = code{file.Name.Name, fields["Run"]}
		}
	}
}

// used returns the declarations that a module's Run refers to, directly or not.
func (s source) used(module string) (nodes []ast.Node) {
	seen := map[symbol]bool{}
	var visit func(code)
	follow := func(key symbol) {
		if !seen[key] {
			seen[key] = true
			for _, n := range s.decls[key] {
				visit(code{key.pkg, n})
			}
		}
	}
	visit = func(c code) {
		nodes = append(nodes, c.node)
		members := map[*ast.Ident]bool{} // names of fields and methods
		ast.Inspect(c.node, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				members[n.Sel] = true
				if pkg, ok := n.X.(*ast.Ident); ok {
					follow(symbol{pkg.Name, n.Sel.Name})
				}
			case *ast.Ident:
				if !members[n] {
					follow(symbol{c.pkg, n.Name})
				}
			}
			return true
		})
	}
	visit(s.runs[module])
	return nodes
}

// all returns the nodes of a type in some trees.
func all[N ast.Node](roots ...ast.Node) (found []N) {
	for _, root := range roots {
		for n := range ast.Preorder(root) {
			if typed, ok := n.(N); ok {
				found = append(found, typed)
			}
		}
	}
	return found
}

// texts returns the string literals in some trees.
func texts(roots ...ast.Node) (found []string) {
	for _, literal := range all[*ast.BasicLit](roots...) {
		if text, err := strconv.Unquote(literal.Value); err == nil {
			found = append(found, text)
		}
	}
	return found
}
