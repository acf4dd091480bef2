package yamlerror_test

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/diag/yamlerror"
)

// Each message names the line to be changed and the usual cause. A library that
// words its own otherwise is found here.
func TestExplain(t *testing.T) {
	for _, c := range []struct {
		file string
		line int
		want string
	}{
		{"a:\n  b:\n    c:\nd:\n    e:\n  f: 1", 6, "check the indentation"},
		{"a: 1\n b: 2", 2, "check the indentation"},
		{"a: x: y", 1, `a value that contains ": " needs quotes`},
		{"a:\n  - b\nc: 1\n- d", 4, "check the indentation"},
		{"- a\nb: 1", 2, "expected a list item"},
		{"a: 1\nb\nc: 2", 2, "missing colon"},
		{"a: - b", 1, "a list must start on its own line"},
		{"a: 1\nb: 'it\nc: 1\n", 2, "the quote that opens here"},
		{"a: \"it\n---\n", 1, "the quote that opens here"},
		{"a: 'it's'", 1, "closing quote"},
		{"a: {b: 1\nc: 2", 2, "a comma or } is missing here; or the { in line 1 is not closed"},
		{"a:\n  b: [c\n  d: 1\n", 3, "or the [ in line 2 is not closed"},
		{"a:\n  b:\n    c: {d: e\n  f: # x\n    g: 1\n", 4, "or the { in line 3 is not closed"},
		{"a:\n  b: {c: d,\n  e:\n    f: 1\n", 4, "or the { in line 2 is not closed"},
		{"a: [b\n", 1, "a comma or ]"},
		{"a:\n\tb: 1", 2, "indent YAML with spaces"},
		{"a: 1\n\tb: 1", 2, "indent YAML with spaces"},
		{"a: @x", 1, "begins with @"},
		{"a: *", 1, "begins with *"},
		{"a: &", 1, "begins with &"},
		{"a: *x", 1, "undefined anchor &x"},
		{`a: "\d"`, 1, `backslash as \\`},
		{"a: |x\n b", 1, "begins with |"},
		{"# c\n- a\n", 2, "a mapping of keys to values"},
		{"a: {{ b }}/c", 1, "begins with {{"},
	} {
		var keys map[string]any
		err := yaml.Load([]byte(c.file), &keys)
		if err == nil {
			t.Errorf("%q is read", c.file)
			continue
		}
		if line, message := yamlerror.Explain(err, []byte(c.file)); line != c.line || !strings.Contains(message, c.want) {
			t.Errorf("%q: line %d: %s\nwant line %d, %s\nthe library says %v", c.file, line, message, c.line, c.want, err)
		}
	}
}

func TestBracketsThatAreClosedAreNotBlamed(t *testing.T) {
	for _, file := range []string{"a: {b: 1}\nc: x: y", "a: [\n  1,\n  @x]", "a: 1\nb: {c: 1 d: 2}", "a: '{'\nb: x: y"} {
		err := yaml.Load([]byte(file), new(yaml.Node))
		if _, message := yamlerror.Explain(err, []byte(file)); strings.Contains(message, "not closed") {
			t.Errorf("%q: %s", file, message)
		}
	}
}
