package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// documented returns the commands that a document shows: in blocks, and in its text.
func documented(t *testing.T, text string) (commands [][]string) {
	t.Helper()
	var scripts []string
	for i, part := range strings.Split(text, "```") {
		if i%2 == 0 {
			for _, code := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(part, -1) {
				scripts = append(scripts, code[1])
			}
			continue
		}
		for line := range strings.Lines(strings.ReplaceAll(part, "|\n", "|")) {
			scripts = append(scripts, strings.TrimPrefix(strings.TrimSpace(line), "$ "))
		}
	}
	for _, script := range scripts {
		if !regexp.MustCompile(`^(\w+=\S+ )*((bin/)?hrun|go tool mage|go run \./examples/motd) `).MatchString(script) {
			continue
		}
		file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
		if err != nil {
			t.Errorf("%s: %v", script, err)
			continue
		}
		syntax.Walk(file, func(node syntax.Node) bool {
			if call, ok := node.(*syntax.CallExpr); ok && len(call.Args) > 0 {
				var words []string
				for _, word := range call.Args {
					words = append(words, script[word.Pos().Offset():word.End().Offset()])
				}
				commands = append(commands, words)
			}
			return true
		})
	}
	return commands
}

// targets returns the mage targets.
func targets(t *testing.T) []string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", "..", "magefile.go"), nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if !ok || !f.Name.IsExported() {
			continue
		}
		name := strings.ToLower(f.Name.Name)
		if f.Recv != nil {
			name = strings.ToLower(f.Recv.List[0].Type.(*ast.Ident).Name) + ":" + name
		}
		names = append(names, name)
	}
	return names
}

// The commands that the documents show have these names and flags, and name recipes
// and files that exist.
func TestDocumentedCommands(t *testing.T) {
	root := filepath.Join("..", "..")
	documents, err := filepath.Glob(filepath.Join(root, "docs", "*", "*.md"))
	if err != nil {
		t.Fatal(err)
	}
	known, hrun, mage := []string{"motd"}, 0, 0
	for _, r := range builtin.Recipes() {
		known = append(known, r.Name)
	}
	targets := targets(t)
	for _, document := range append(documents, filepath.Join(root, "README.md"), filepath.Join(root, "docs", "README.md"), filepath.Join(root, "SECURITY.md")) {
		text, err := os.ReadFile(document)
		if err != nil {
			t.Fatal(err)
		}
		for _, words := range documented(t, string(text)) {
			shown := filepath.Base(document) + ": " + strings.Join(words, " ")
			switch {
			case slices.Equal(words[:min(3, len(words))], []string{"go", "tool", "mage"}):
				mage++
				if len(words) < 4 || words[3] != "-l" && !slices.Contains(targets, words[3]) {
					t.Errorf("%s: mage has the targets %s", shown, targets)
				}
				continue
			case filepath.Base(words[0]) == "hrun":
				words = words[1:]
			case words[0] == "go":
				words = words[3:]
			default:
				continue
			}
			hrun++
			if i := slices.Index(words, "--"); i >= 0 {
				words = words[:i]
			}
			var printed strings.Builder
			p := cli.Program{Args: append(slices.Clone(words), "--help"), Stdin: strings.NewReader(""), Stdout: &printed, Stderr: &printed, Getenv: os.Getenv, Compile: true, Recipes: builtin.Recipes()}
			usage := "hrun " + words[0]
			if words[0] == "ansible-playbook" { // it has the help of that program
				usage = "usage: ansible-playbook"
			}
			if status := p.Run(t.Context()); status != 0 || !strings.Contains(printed.String(), usage) {
				t.Errorf("%s: exit %d, %s", shown, status, printed.String())
			}
			for _, word := range words[1:] {
				if recipe, ok := strings.CutPrefix(word, "recipes/"); ok && !slices.Contains(known, recipe) {
					t.Errorf("%s: there is no recipe %s", shown, recipe)
				}
				if strings.HasPrefix(word, "examples/") {
					if _, err := os.Stat(filepath.Join(root, word)); err != nil {
						t.Errorf("%s: %v", shown, err)
					}
				}
			}
		}
	}
	if hrun < 80 || mage < 10 {
		t.Errorf("only %d commands of hrun and %d of mage were found", hrun, mage)
	}
}
