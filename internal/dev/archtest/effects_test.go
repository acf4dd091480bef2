package archtest_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"strings"
	"testing"
)

// undeclared are the built-in tasks that do not say what they read and alter, and why.
var undeclared = map[string]string{
	"cib.Configuration": "all nodes of a cluster share it",
	"outage.Answered":   "it depends on a service on other hosts",
	"outage.Asking":     "it depends on a service on other hosts",
	"outage.Holding":    "it depends on which node of a cluster has the address",
	"wait.Until":        "what it waits for may be on another host",
}

// Without a declaration, check mode cannot tell that an earlier change concerns a task.
func TestEveryTaskDeclaresItsEffects(t *testing.T) {
	plans, declares := map[string]bool{}, map[string]bool{}
	for file, code := range goFiles(t) {
		if !strings.HasPrefix(file, "tasks/") || strings.HasSuffix(file, "_test.go") {
			continue
		}
		syntax, err := parser.ParseFile(token.NewFileSet(), file, code, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range syntax.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Recv == nil || !ast.IsExported(receiver(f.Recv.List[0].Type)) {
				continue
			}
			switch name := path.Base(path.Dir(file)) + "." + receiver(f.Recv.List[0].Type); {
			case f.Name.Name == "Plan" && takesText(f.Type):
				plans[name] = true
			case f.Name.Name == "Effects":
				declares[name] = true
			}
		}
	}
	if len(plans) < 50 {
		t.Errorf("only %d tasks were found", len(plans))
	}
	for name := range plans {
		if why, excused := undeclared[name]; !declares[name] && !excused {
			t.Errorf("%s has no Effects: see tasks.Declarer", name)
		} else if declares[name] && excused {
			t.Errorf("%s has Effects now, although %s", name, why)
		}
	}
}
