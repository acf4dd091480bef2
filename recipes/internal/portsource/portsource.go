// Package portsource reads the source of a role that "hrun convert" has written, for what its compiled
// code does not tell: the names of its tasks, which are comments, and, for a port from before the tag
// `hrun:"exact"`, that it is a port at all, and how it uses its fields.
package portsource

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Source is a package that the converter has written. Its user may have edited it since.
type Source struct {
	Tasks []Task

	uses     map[string][]use // by the names that follow a dot
	chosenBy map[string]bool  // the fields that decide a conditional expression
	included map[string]bool  // by assigned field: all its assignments are in the cases of a switch
}

// Task is a task of the original role that has a name.
type Task struct {
	Name        string
	File        string // without its directory
	First, Last int    // the lines of its statement
}

var heading = lazyregexp.New(`(?m)^// Package \w+ is a (role|recipe), converted from `)

// In returns the port in a directory, or nil if its package does not have the converter's comment.
// The directory is read once for a job.
func In(ctx context.Context, dir string) *Source {
	return program.PerJob(ctx, dir, func() *Source {
		for _, name := range []string{"role.go", "recipe.go"} {
			text, _ := os.ReadFile(filepath.Join(dir, name)) // most packages have at most one
			if heading().Match(text) {
				return read(dir)
			}
		}
		return nil
	})
}

// Of is like [In] for a Go file that is known to be part of a port, so it does not need the comment.
func Of(ctx context.Context, file string) *Source {
	return program.PerJob(ctx, file, func() *Source {
		dir := filepath.Dir(file)
		if s := In(ctx, dir); s != nil {
			return s
		}
		if _, err := os.Stat(file); err != nil {
			return nil
		}
		return read(dir)
	})
}

func read(dir string) *Source {
	s := &Source{uses: map[string][]use{}, chosenBy: map[string]bool{}, included: map[string]bool{}}
	for _, name := range project.GoFiles(dir) {
		set := token.NewFileSet()
		file, err := parser.ParseFile(set, filepath.Join(dir, name), nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil { // it is not what the program was compiled from
			return nil
		}
		s.noteFields(file)
		s.noteTasks(set, file, name)
	}
	return s
}

// Reads reports whether Go code may read a field. Otherwise, only templates read its variable.
func (s *Source) Reads(field string) bool { return s.uses[field] != nil }

// ChoosesBy reports whether a field is the condition of what was "a if field else b".
func (s *Source) ChoosesBy(field string) bool { return s.chosenBy[field] }

// Includes reports whether the assignments of a field stand for include_vars, and not for set_fact.
func (s *Source) Includes(field string) bool { return s.included[field] }

func (s *Source) noteFields(file *ast.File) {
	ast.PreorderStack(file, nil, func(n ast.Node, around []ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			s.uses[n.Sel.Name] = append(s.uses[n.Sel.Name], useAt(n, around))
		case *ast.CallExpr:
			if function, ok := n.Fun.(*ast.Ident); ok && function.Name == "choose" && len(n.Args) > 0 {
				s.chosenBy[fieldOf(n.Args[0])] = true
			}
		case *ast.AssignStmt:
			field := fieldOf(n.Lhs[0])
			_, inCase := around[len(around)-1].(*ast.CaseClause)
			earlier, seen := s.included[field]
			s.included[field] = inCase && (earlier || !seen)
		}
		return true
	})
}

// fieldOf returns the field of an expression such as r.Name or !r.Name, or "".
func fieldOf(x ast.Expr) string {
	switch x := x.(type) {
	case *ast.SelectorExpr:
		return x.Sel.Name
	case *ast.UnaryExpr:
		return fieldOf(x.X)
	}
	return ""
}

func (s *Source) noteTasks(set *token.FileSet, file *ast.File, name string) {
	above := map[int]string{} // the last line of a comment, by the line that follows it
	for _, group := range file.Comments {
		last := group.List[len(group.List)-1]
		above[set.Position(last.End()).Line+1] = strings.TrimPrefix(last.Text, "// ")
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if _, isStatement := n.(ast.Stmt); !isStatement {
			return true
		}
		t := Task{File: name, First: set.Position(n.Pos()).Line, Last: set.Position(n.End()).Line}
		for _, t.Name = range append(namesInYAML(n), above[t.First]) {
			if t.Name != "" {
				s.Tasks = append(s.Tasks, t)
			}
		}
		delete(above, t.First) // the statements in its header start there too
		return true
	})
}

var yamlName = lazyregexp.New(`(?m)^\t*name: ["']?(.*?)["']?$`)

// namesInYAML returns the name of the task in a call of playbook.Task, if the statement is one.
func namesInYAML(statement ast.Node) (names []string) {
	if _, isCall := statement.(*ast.ExprStmt); !isCall {
		return nil
	}
	ast.Inspect(statement, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || fieldOf(call.Fun) != "Task" || len(call.Args) < 2 {
			_, isFunction := n.(*ast.FuncLit)
			return !isFunction
		}
		if text, ok := call.Args[1].(*ast.BasicLit); ok {
			if m := yamlName().FindStringSubmatch(text.Value); m != nil {
				names = append(names, m[1])
			}
		}
		return false
	})
	return names
}
