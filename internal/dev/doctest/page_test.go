// Package doctest_test follows the manual as a reader would. docs/internals/contributing.md
// describes the markup that it reads.
package doctest_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// clone is the top of the repository. The names of pages are relative to its directory docs.
const clone = "../../.."

type action int

const (
	unknown action = iota // a block that does not say how to test it
	run
	write
	merge
)

// A step is one thing that the reader does: run a command or edit a file.
type step struct {
	page, section string
	line          int
	action        action
	text          string   // the command, or the content of the file
	file          string   // relative to the working directory
	status        int      // the expected exit status
	output        []string // lines that the command must print
}

func (s step) String() string { return fmt.Sprintf("%s:%d", s.page, s.line) }

type page struct {
	prose   string // everything but the code blocks
	anchors []string
	steps   []step
}

func pageNames(t *testing.T) []string {
	t.Helper()
	names := []string{"../README.md", "../SECURITY.md", "../CHANGELOG.md"}
	for _, pattern := range []string{"*.md", "*/*.md"} {
		found, err := fs.Glob(os.DirFS(clone+"/docs"), pattern)
		must(t, err)
		names = append(names, found...)
	}
	return names
}

func readPage(t *testing.T, name string) page {
	t.Helper()
	return parsePage(name, readFile(t, filepath.Join(clone, "docs", name)))
}

// readSteps returns the steps of "PAGE" or of "PAGE#SECTION".
func readSteps(t *testing.T, part string) []step {
	t.Helper()
	name, section, _ := strings.Cut(part, "#")
	steps := slices.DeleteFunc(readPage(t, name).steps, func(s step) bool { return section != "" && s.section != section })
	if len(steps) == 0 {
		t.Fatalf("%s has nothing to run", part)
	}
	return steps
}

func parsePage(name, text string) (p page) {
	at := step{page: name}
	lines := strings.Split(text, "\n")
	for i := 0; i < len(lines); i++ {
		at.line = i + 1
		line := strings.TrimSpace(lines[i])
		if info, ok := strings.CutPrefix(line, "```"); ok {
			indent, _, _ := strings.Cut(lines[i], "`")
			var body []string
			for i++; i < len(lines) && lines[i] != indent+"```"; i++ {
				body = append(body, strings.TrimPrefix(lines[i], indent))
			}
			p.steps = append(p.steps, parseBlock(at, info, body)...)
			continue
		}
		if hidden, ok := strings.CutPrefix(line, "<!-- test: "); ok {
			at.line-- // there is no opening fence
			p.steps = append(p.steps, parseCommands(at, "", []string{strings.TrimSuffix(hidden, " -->")})...)
			continue
		}
		if level, title, _ := strings.Cut(line, " "); strings.HasPrefix(level, "#") {
			p.anchors = append(p.anchors, anchor(title))
			if level == "##" {
				at.section = anchor(title)
			}
		}
		p.prose += line + "\n"
	}
	return p
}

func parseBlock(at step, info string, body []string) []step {
	switch info {
	case "text":
		return nil
	case "sh":
		return parseCommands(at, "", body)
	case "console":
		return parseCommands(at, "$ ", body)
	}
	at.text = strings.Join(body, "\n") + "\n"
	if _, file, ok := strings.Cut(info, " file="); ok {
		at.action, at.file = write, file
	} else if file, ok := strings.CutPrefix(info, "yaml merge="); ok {
		at.action, at.file = merge, file
	}
	return []step{at}
}

func parseCommands(at step, prompt string, lines []string) (steps []step) {
	continues, exits := regexp.MustCompile(`(\\|&&|\|)$`), regexp.MustCompile(`# exits (\d+)`)
	for _, line := range lines {
		at.line++
		last := len(steps) - 1
		command, isCommand := strings.CutPrefix(line, prompt)
		switch {
		case line == "":
		case last >= 0 && continues.MatchString(steps[last].text):
			steps[last].text += "\n" + line
		case isCommand:
			at.action, at.text = run, command
			steps = append(steps, at)
		case last >= 0:
			steps[last].output = append(steps[last].output, line)
		default: // output without a command
			return []step{at}
		}
	}
	for i, s := range steps {
		if m := exits.FindStringSubmatch(s.text); m != nil {
			steps[i].status, _ = strconv.Atoi(m[1])
		}
	}
	return steps
}

// anchor returns the fragment that GitHub gives a heading.
func anchor(title string) string {
	return strings.ReplaceAll(regexp.MustCompile(`[^\w -]`).ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}

func TestParsePage(t *testing.T) {
	p := parsePage("p", strings.ReplaceAll(`## Ann's key
<!-- test: setup -->
  ~~~console
  $ a |
    b # exits 3
  out
  ~~~
~~~yaml merge=f
# a comment
~~~
~~~go
~~~`, "~", "`"))
	want := []step{
		{page: "p", section: "anns-key", line: 2, action: run, text: "setup"},
		{page: "p", section: "anns-key", line: 4, action: run, text: "a |\n  b # exits 3", status: 3, output: []string{"out"}},
		{page: "p", section: "anns-key", line: 8, action: merge, text: "# a comment\n", file: "f"},
		{page: "p", section: "anns-key", line: 11, action: unknown, text: "\n"},
	}
	if diff := cmp.Diff(want, p.steps, cmp.AllowUnexported(step{})); diff != "" {
		t.Error(diff)
	}
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	must(t, err)
	return string(text)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
