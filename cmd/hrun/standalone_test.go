package main

import (
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// These tests take the view of a user who has the binary and no clone.

func runHrun(t *testing.T, args ...string) (output string, status int) {
	var out strings.Builder
	p := cli.Program{Args: args, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Recipes: builtin.Recipes(), Compile: true}
	status = p.Run(t.Context())
	return out.String(), status
}

var manualURL = regexp.MustCompile(`https://github\.com/hrun-dev/hrun/blob/main/([\w/-]+\.md)`)

// checkCitations fails if a text cites what only a clone has, or the URL of a missing page.
func checkCitations(t *testing.T, root, where, text string) {
	t.Helper()
	for _, m := range manualURL.FindAllStringSubmatch(text, -1) {
		if _, err := os.Stat(filepath.Join(root, m[1])); err != nil {
			t.Errorf("%s: %v", where, err)
		}
	}
	text = regexp.MustCompile(`https?://\S+`).ReplaceAllString(text, "")
	if cited := inClone.FindString(text); cited != "" {
		t.Errorf("%s cites %q, which needs a clone; cite a URL or a command", where, cited)
	}
}

var inClone = regexp.MustCompile(`\b[\w/-]*\w\.md\b|\bexamples/\w+|\bmage\b|(^|[\s"])bin/hrun\b|\./cmd/hrun\b`)

// Each example is written without Go, and the commands that init prints build their plays.
func TestExamples(t *testing.T) {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	sources, _ := filepath.Glob(root + "/examples/*.yaml")
	if len(sources) < 6 {
		t.Fatalf("found only %q", sources)
	}
	t.Setenv("PATH", "")
	help, _ := runHrun(t, "init", "--help")
	for _, source := range sources {
		name := strings.TrimSuffix(filepath.Base(source), ".yaml")
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			if !regexp.MustCompile(`(?m)^  ` + name + ` +[A-Z].*\.$`).MatchString(help) {
				t.Errorf("the help has no summary:\n%s", help)
			}
			guide, status := runHrun(t, "init", "--example", name, "my lab")
			if status != 0 || !strings.Contains(guide, "\n  cd 'my lab'\n  hrun apply ") {
				t.Fatalf("exit %d:\n%s", status, guide)
			}
			t.Chdir("my lab")
			written, _ := filepath.Glob("*")
			for _, file := range written {
				text, _ := os.ReadFile(file)
				checkCitations(t, root, file, string(text))
			}
			for _, m := range regexp.MustCompile(`(?m)^  hrun (apply [^#\n]*)`).FindAllStringSubmatch(strings.ReplaceAll(guide, "\\\n", ""), -1) {
				args := slices.DeleteFunc(strings.Fields(os.ExpandEnv(m[1])), func(arg string) bool { return arg == "--check" || arg == "--diff" })
				if out, status := runHrun(t, append(args, "--list-tasks")...); status != 0 || out == "" {
					t.Errorf("%s: exit %d:\n%s", m[1], status, out)
				}
			}
			if out, status := runHrun(t, "init", "--example", name); status != 1 || !strings.Contains(out, "hosts.yaml already exists") {
				t.Errorf("a second init: exit %d, %s", status, out)
			}
		})
	}
}

func TestExampleMistakes(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, want := range map[string]string{
		"init --example hpax lab":           `unknown example "hpax" (did you mean "hapx"?); the examples are arbiter, hapx,`,
		"init --example= lab":               `unknown example ""`,
		"init --example hapx --clone . lab": "choose one",
		"apply hapx":                        `create one with "hrun init --example NAME"`,
	} {
		if out, status := runHrun(t, strings.Fields(line)...); status != 64 || !strings.Contains(out, want) {
			t.Errorf("%s: exit %d, %s", line, status, out)
		}
	}
	if left, _ := os.ReadDir("."); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestUnknownFlagsGetASuggestion(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, want := range map[string]string{
		"apply site.yml --chek":    "did you mean --check?",
		"apply site.yml --dry-run": "did you mean --check?",
		"apply site.yml --json":    "did you mean --output json?",
		"vault view --json":        `see "hrun vault view --help"`,
	} {
		out, status := runHrun(t, strings.Fields(line)...)
		if status != 64 || !strings.Contains(out, want) {
			t.Errorf("%s: exit %d, %s", line, status, out)
		}
	}
}

// No string or embedded file of the binary sends a user to a file of the repository.
func TestMessagesNeedNoClone(t *testing.T) {
	const format = `{{if and .Module .Module.Main}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{range .EmbedFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", format, ".").Output()
	names := strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' })
	if err != nil || len(names) < 500 {
		t.Fatalf("%d files: %v", len(names), err)
	}
	for _, name := range names {
		text, err := os.ReadFile(name)
		switch {
		case err != nil:
			t.Fatal(err)
		case filepath.Ext(name) == ".go":
			checkCitations(t, "../..", name, stringLiterals(text))
		case filepath.Base(filepath.Dir(name)) != "examples": // TestExamples checks those as they are written
			checkCitations(t, "../..", name, string(text))
		}
	}
}

func stringLiterals(code []byte) string {
	var all strings.Builder
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), code, nil, 0)
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		if text, err := strconv.Unquote(literal); err == nil {
			all.WriteString(text + "\n")
		}
	}
	return all.String()
}
