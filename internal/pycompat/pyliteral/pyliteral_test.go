package pyliteral

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The tests of internal/value and internal/jinja compare more values with Python's.
func TestParse(t *testing.T) {
	one := Literal{Kind: Int, Text: "1"}
	for text, want := range map[string]Literal{
		"(1)":              one,
		"1,":               {Kind: Tuple, Items: []Literal{one}},
		"()":               {Kind: Tuple},
		"[1, # one\n 1]\n": {Kind: List, Items: []Literal{one, one}},
		"{1}":              {Kind: Set, Items: []Literal{one}},
		"{1: None}":        {Kind: Dict, Items: []Literal{one, {}}},
		"- 1_0.5":          {Kind: Float, Text: "-1_0.5"},
		`r'\n' '''\101'''`: {Kind: String, Text: `\nA`},
		`Rb"\""`:           {Kind: Bytes, Text: `\"`},
	} {
		got, _, err := Parse(text, false)
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Errorf("%q: %v, -want +got:\n%s", text, err, diff)
		}
	}
}

func TestParseErrors(t *testing.T) {
	for want, texts := range map[error][]string{
		ErrSyntax:      {"", "# c", "true", "Truer", "0644", "1.2.3", "[1", "[1]\n,2", "{1, 2: 3}", "{1: 2, 3}", "-'a'", "'a\nb'", `'C:\Users'`, `'C:\New'`, `'\'`},
		ErrUnsupported: {"1j", "[...]", "set()", `'\N{DASH}'`, `'\ud83d'`},
	} {
		for _, text := range texts {
			if _, _, err := Parse(text, false); err != want {
				t.Errorf("%q: %v, want %v", text, err, want)
			}
		}
	}
}

func TestParseEndsBeforeAComment(t *testing.T) {
	const literal = "[true, '#'],"
	if _, end, err := Parse(literal+"  # c", true); end != len(literal) || err != nil {
		t.Errorf("it ends at %d, %v", end, err)
	}
}
