package reference

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
)

const module = "github.com/hrun-dev/hrun/"

// source looks up struct declarations, and parses each package once.
type source struct {
	root    string
	structs map[string][]*ast.Field // by "DIRECTORY.TYPE"
}

func newSource(root string) source { return source{root, map[string][]*ast.Field{}} }

// fields returns the fields of a struct such as "recipes/hapx.Recipe".
func (s source) fields(name string) ([]*ast.Field, error) {
	if s.structs[name] == nil {
		dir, _, _ := strings.Cut(name, ".")
		if err := s.parse(dir); err != nil {
			return nil, err
		}
	}
	if s.structs[name] == nil {
		return nil, fmt.Errorf("struct %s not found", name)
	}
	return s.structs[name], nil
}

func (s source) parse(dir string) error {
	paths, err := filepath.Glob(filepath.Join(s.root, dir, "*.go"))
	if err != nil {
		return err
	}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok {
				if t, ok := spec.Type.(*ast.StructType); ok {
					s.structs[dir+"."+spec.Name.Name] = t.Fields.List
				}
			}
		}
	}
	return nil
}

// comment returns the comment above or next to a field, on one line.
func (s source) comment(structName, field string) (string, error) {
	fields, err := s.fields(structName)
	for _, f := range fields {
		for _, name := range f.Names {
			if name.Name == field {
				return oneLine(cmp.Or(f.Doc.Text(), f.Comment.Text())), nil
			}
		}
	}
	return "", err
}
