package parameter

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
)

// Source looks up struct declarations, and parses each package once.
type Source struct {
	locate  func(pkg string) (dir string, err error)
	parsed  map[string]error        // by import path
	structs map[string][]*ast.Field // by "IMPORT/PATH.Type"
}

// NewSource returns a source that finds the directory of an import path with locate.
func NewSource(locate func(pkg string) (dir string, err error)) Source {
	return Source{locate, map[string]error{}, map[string][]*ast.Field{}}
}

// Fields returns the fields of the struct "IMPORT/PATH.Type".
func (s Source) Fields(name string) ([]*ast.Field, error) {
	pkg := name[:max(0, strings.LastIndexByte(name, '.'))]
	if _, done := s.parsed[pkg]; !done {
		s.parsed[pkg] = s.parse(pkg)
	}
	if s.structs[name] == nil {
		return nil, cmp.Or(s.parsed[pkg], fmt.Errorf("struct %s not found", name))
	}
	return s.structs[name], nil
}

// Comment returns the comment above or next to a parameter's field, on one line.
func (s Source) Comment(p Parameter) (string, error) {
	fields, err := s.Fields(strings.TrimSuffix(p.Key(), "."+p.Field.Name))
	for _, f := range fields {
		for _, name := range f.Names {
			if name.Name == p.Field.Name {
				return strings.Join(strings.Fields(cmp.Or(f.Doc.Text(), f.Comment.Text())), " "), nil
			}
		}
	}
	return "", err
}

func (s Source) parse(pkg string) error {
	dir, err := s.locate(pkg)
	if err != nil {
		return err
	}
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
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
					s.structs[pkg+"."+spec.Name.Name] = t.Fields.List
				}
			}
		}
	}
	return nil
}
