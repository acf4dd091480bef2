package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// deprecatedUses returns the places where the module's code and manual use its own
// deprecated names. Staticcheck's SA1019 misses those in the declaring package and its
// tests, after a dot import, in literals with an elided type, and in the manual.
func deprecatedUses(root string) ([]string, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	m, err := load(root, true)
	if err != nil {
		return nil, err
	}
	var uses []string
	for _, p := range m.packages {
		for _, f := range p.files {
			uses = append(uses, m.usesInCode(f)...)
		}
	}
	inManual, err := m.usesInManual(root)
	uses = append(uses, inManual...)
	for i := range uses {
		uses[i] = strings.TrimPrefix(uses[i], root+string(filepath.Separator))
	}
	return uses, err
}

// retired reports whether the module itself should do without the name that is declared at
// the position. It still needs one that is deprecated only because it should never have
// been exported.
func (m *module) retired(name token.Pos) bool {
	notice := m.deprecated[name]
	return notice != "" && !strings.Contains(notice, "is an implementation detail")
}

func (m *module) usesInCode(f *ast.File) []string {
	switch filepath.Base(m.fset.File(f.Pos()).Name()) {
	case "deprecated.go", "deprecated_test.go":
		return nil
	}
	var uses []string
	for _, decl := range f.Decls {
		receiver := m.receiver(decl)
		if receiver != nil && m.retired(receiver.Pos()) {
			continue
		}
		ast.Inspect(decl, func(n ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok {
				if obj := m.info.Uses[id]; obj != nil && m.retired(obj.Pos()) && !hasField(receiver, obj) {
					uses = append(uses, fmt.Sprintf("%s: %s is deprecated: %s", m.fset.Position(id.Pos()), id.Name, m.deprecated[obj.Pos()]))
				}
			}
			return !m.isForwarder(n)
		})
	}
	return uses
}

// receiver returns the type that decl is a method of, or nil.
func (m *module) receiver(decl ast.Decl) types.Object {
	if f, ok := decl.(*ast.FuncDecl); ok && f.Recv != nil {
		for n := range ast.Preorder(f.Recv.List[0].Type) {
			if id, ok := n.(*ast.Ident); ok {
				return m.info.Uses[id]
			}
		}
	}
	return nil
}

// hasField reports whether obj is a field of the receiver, whose methods have to honor it
// even if it is deprecated.
func hasField(receiver, obj types.Object) bool {
	if receiver == nil {
		return false
	}
	s, ok := receiver.Type().Underlying().(*types.Struct)
	return ok && slices.ContainsFunc(slices.Collect(s.Fields()), func(field *types.Var) bool { return field.Pos() == obj.Pos() })
}

// isForwarder reports whether the node declares a retired name, or an exported alias,
// which may be the new name of a type that has to keep its old one.
func (m *module) isForwarder(n ast.Node) bool {
	retired := func(id *ast.Ident) bool { return m.retired(id.Pos()) }
	switch n := n.(type) {
	case *ast.FuncDecl:
		return retired(n.Name)
	case *ast.TypeSpec:
		_, local := n.Type.(*ast.Ident)
		return retired(n.Name) || n.Assign.IsValid() && local && n.Name.IsExported()
	case *ast.ValueSpec:
		return slices.ContainsFunc(n.Names, retired)
	case *ast.Field:
		return slices.ContainsFunc(n.Names, retired)
	}
	return false
}

// usesInManual searches all Markdown files but the changelog.
func (m *module) usesInManual(root string) ([]string, error) {
	spellings := m.retiredSpellings()
	if spellings == nil {
		return nil, nil
	}
	pattern := regexp.MustCompile(`(?:` + strings.Join(spellings, "|") + `)\b`)
	var uses []string
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".md" || filepath.Base(path) == "CHANGELOG.md" {
			return err
		}
		text, err := os.ReadFile(path)
		for i, line := range strings.Split(string(text), "\n") {
			for _, name := range pattern.FindAllString(line, -1) {
				uses = append(uses, fmt.Sprintf("%s:%d: %s is deprecated", path, i+1, strings.TrimLeft(name, ".`")))
			}
		}
		return err
	})
	return uses, err
}

// retiredSpellings returns patterns for the retired exports: Parent.Name, and also .Name
// and `Name if nothing else has that name.
func (m *module) retiredSpellings() []string {
	var retired []string
	inUse := map[string]bool{}
	for _, obj := range m.info.Uses {
		inUse[obj.Name()] = inUse[obj.Name()] || !m.retired(obj.Pos())
	}
	for _, e := range listExports(m, newTypeNames(m)) {
		if !m.retired(e.pos) {
			continue
		}
		parts := strings.Split(filepath.Base(e.name), ".")
		name := parts[len(parts)-1]
		retired = append(retired, `\b`+parts[len(parts)-2]+`\.`+name)
		if !inUse[name] {
			retired = append(retired, "[.`]"+name)
		}
	}
	return retired
}
