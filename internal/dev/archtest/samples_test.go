package archtest_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// noSamples are the tasks that cannot say what their probes print, and why.
var noSamples = map[string]string{
	"recipes.Deferred":  "there is no task yet",
	"recipes.Delegated": "it says what its task says, if that can",
}

// Recipes are tested on simulated hosts, which print the samples of their tasks. So every task
// needs one, of its own or from a type that it embeds.
func TestEveryTaskIsASampler(t *testing.T) {
	plans, samples, embeds := map[string]bool{}, map[string]bool{}, map[string][]string{}
	err := filepath.WalkDir(".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return err
		}
		syntax, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		pkg := filepath.Base(filepath.Dir(file)) + "."
		for d := range ast.Preorder(syntax) {
			if spec, ok := d.(*ast.TypeSpec); ok {
				embeds[pkg+spec.Name.Name] = embedded(pkg, spec.Type)
			}
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Recv == nil {
				continue
			}
			name := pkg + receiver(f.Recv.List[0].Type)
			switch {
			case f.Name.Name == "Plan" && takesText(f.Type):
				plans[name] = true
			case f.Name.Name == "Sample" && f.Type.Params.NumFields() == 0:
				samples[name] = true
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(plans) < 50 {
		t.Errorf("only %d tasks were found", len(plans))
	}
	var hasSample func(name string) bool
	hasSample = func(name string) bool {
		return name == "tasks.Sampler" || samples[name] || slices.ContainsFunc(embeds[name], hasSample)
	}
	for name := range plans {
		if why, excused := noSamples[name]; !hasSample(name) && !excused {
			t.Errorf("%s has no Sample: see tasks.Sampler", name)
		} else if samples[name] && excused {
			t.Errorf("%s has a Sample now, although %s", name, why)
		}
	}
}

// Differ and Add derive the Op from the values. Any other step must say what it does.
func TestEveryStepLiteralHasAnOp(t *testing.T) {
	steps := 0
	for file, code := range goFiles(t) {
		if strings.HasSuffix(file, "_test.go") || !strings.HasPrefix(file, "tasks/") && !strings.HasPrefix(file, "recipes/") || file == "tasks/task.go" {
			continue
		}
		positions := token.NewFileSet()
		syntax, err := parser.ParseFile(positions, file, code, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		added := map[ast.Node]bool{}
		for node := range ast.Preorder(syntax) {
			if call, ok := node.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "c.Add" {
				added[call.Args[0]] = true
			}
			literal, ok := node.(*ast.CompositeLit)
			if !ok || !hasKey(literal, "Field") || !hasKey(literal, "Do") {
				continue
			}
			steps++
			if !added[node] && !hasKey(literal, "Op") {
				t.Errorf("%s: the step has no Op", positions.Position(literal.Pos()))
			}
		}
	}
	if steps < 30 {
		t.Errorf("only %d steps were found", steps)
	}
}

func hasKey(literal *ast.CompositeLit, key string) bool {
	return slices.ContainsFunc(literal.Elts, func(e ast.Expr) bool {
		pair, ok := e.(*ast.KeyValueExpr)
		return ok && types.ExprString(pair.Key) == key
	})
}

// embedded returns the types that a struct or an interface embeds. pkg ends in a dot.
func embedded(pkg string, e ast.Expr) (names []string) {
	var fields []*ast.Field
	switch e := e.(type) {
	case *ast.StructType:
		fields = e.Fields.List
	case *ast.InterfaceType:
		fields = e.Methods.List
	}
	for _, f := range fields {
		switch name := types.ExprString(f.Type); {
		case f.Names != nil:
		case strings.Contains(name, "."):
			names = append(names, name)
		default:
			names = append(names, pkg+name)
		}
	}
	return names
}

// receiver returns the name of a method's type.
func receiver(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.StarExpr:
		return receiver(e.X)
	case *ast.IndexExpr:
		return receiver(e.X)
	}
	return "?"
}

// takesText reports whether a function takes one string, and returns two values.
func takesText(f *ast.FuncType) bool {
	if f.Params.NumFields() != 1 || f.Results.NumFields() != 2 {
		return false
	}
	text, ok := f.Params.List[0].Type.(*ast.Ident)
	return ok && text.Name == "string"
}
