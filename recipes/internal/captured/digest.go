package captured

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"io"
)

// digestOf returns a text that changes when a function is edited, or one of its package that it calls. Comments and
// layout do not count.
func (f *File) digestOf(function ast.Expr, declaration ast.Node) string {
	sum := sha256.New()
	f.writeWords(sum, &ast.CallExpr{Fun: function}, declaration, map[*ast.BlockStmt]bool{})
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// writeWords writes the names and literals in some code, and in the functions that it calls.
func (f *File) writeWords(w io.Writer, code, declaration ast.Node, seen map[*ast.BlockStmt]bool) {
	for n := range ast.Preorder(code) {
		if arguments, has := f.typeArguments.Load(n); has {
			for _, argument := range arguments.([]ast.Expr) {
				f.writeWords(w, argument, declaration, seen)
			}
		}
		switch n := n.(type) {
		case *ast.Ident:
			fmt.Fprintln(w, n.Name)
		case *ast.BasicLit:
			fmt.Fprintln(w, n.Value)
		case *ast.CallExpr:
			callee, around := f.calleeOf(n.Fun, declaration)
			if callee == nil || seen[callee.Body] {
				continue
			}
			seen[callee.Body] = true
			f.writeWords(w, callee.Body, around, seen)
		}
	}
}
