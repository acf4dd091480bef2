package pyregexp

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/ansibletest"
)

func apply(pattern, replacement, text string) []string {
	re, err := Compile(pattern, 0)
	if err != nil {
		return nil
	}
	all, _, err := re.Sub(replacement, text, 0)
	if err != nil {
		return nil
	}
	one, _, _ := re.Sub(replacement, text, 1)
	pieces, _ := re.Split(text, 0)
	start, _ := re.Match(text)
	whole, _ := re.FullMatch(text)
	return []string{all, one, strings.Join(pieces, "|"), fmt.Sprint([]bool{start != nil, whole != nil}), Escape(pattern)}
}

func TestSameAsPython(t *testing.T) {
	var cases [][3]string
	for _, pattern := range append(strings.Fields(`a a* a*? |a ^|a .* ^.*$ (?m)^.*$ (?m)^ $ (?s).$ \Z \A. b\Z (?i)A (?i:B)a (?i)a(?-i:B) \b \w+ \W+ (?a)\w+
		(?a)\b (?a)[\W\d]+ (?a)\S+ (?a)\D+ \s+ [^\s#]+ [\w.-]+ \d{2} \d{,2} a{1,} a{,} a{} a{x} { } ] []a] [^]a] [a-] [[:alpha:]] [a-c-[b]] [\]\\] [\b] [\101] \101 \0 \x41 \u00e9
		(?P<n>a)(b)? (?P<n>.)(?P=n) (.)\1 (a)|(b) (?<=a)b (?<!a)b a(?=b) ^(?!#).* (a)?(?(1)b|c) (?P<n>a)?(?(n)b|c) a(?#x)b (?>a*)b a++ \_ \- \/ \é (a*)+ (a|)*b
		( ) [ a** * \q \p{L} \8 (a)\2 (?<n>a) (?P<1>a) (?P<n>a)(?P<n>b) [b-a] [\d-z] \x4 (?z) a{2,1} \`), "", "(?x) a \\  # b\n | [ ]", "a b#") {
		for _, text := range []string{"", "aab Ab\n", "a b#c\n\n# é_1 234\n", `[a]{x}-\/:]{}`} {
			cases = append(cases, [3]string{pattern, `<\g<0>>`, text})
		}
	}
	for _, replacement := range strings.Fields(`\1 \2 \3 \10 \g<1>0 \g<n> \g<x> \g \g<1 \n\t\\ \. \$1 $1 \q \0 \012 \101 \é a\`) {
		cases = append(cases, [3]string{`(?P<n>a)(b)?`, replacement, "éab a"})
	}
	var answers [][]string
	ansibletest.Ask(t, "testdata/sub.py", cases, &answers)
	for i, c := range cases {
		if got := apply(c[0], c[1], c[2]); !slices.Equal(got, answers[i]) {
			t.Errorf("%q: %q, want %q", c, got, answers[i])
		}
	}
}

func TestOtherEncodingsSurvive(t *testing.T) {
	if got := apply(`=(.*)`, `=[\1]`, "é\xff=\xfe1")[0]; got != "é\xff=[\xfe1]" {
		t.Errorf("%q", got)
	}
}

func TestSearchesHaveALimit(t *testing.T) {
	re, err := compile(`^(a|aa|\w)+\1b`, 0, time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := re.FindAll(strings.Repeat("a", 200) + "-b"); !errors.Is(err, ErrTooSlow) {
		t.Error(err)
	}
}
