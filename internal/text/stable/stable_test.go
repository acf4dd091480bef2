package stable

import (
	"crypto/sha256"
	"fmt"
	"io"
	"testing"
	"unicode"
)

func TestQuote(t *testing.T) {
	got := Quote([]string{"é \U0001F600\n\xff", "\U0001FAE9\u1C89"})
	if want := `["é ` + "\U0001F600" + `\n\xff" "\U0001fae9\u1c89"]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAppendQuote(t *testing.T) {
	for _, s := range []string{"", "é\n\xff", "a\U0001FAE9"} {
		if got := string(AppendQuote([]byte("1"), s)); got != "1"+Quote(s) {
			t.Errorf("got %s", got)
		}
	}
}

func TestEveryCharacterIsQuotedAsByGo126(t *testing.T) {
	sum := sha256.New()
	for r := range rune(unicode.MaxRune + 1) {
		_, _ = io.WriteString(sum, Quote(string(r)))
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)); got != "43460c814caca9055af7a71b085e6205c04368606859e4e2f15c24e6cee19a0c" {
		t.Errorf("the digest is %s", got)
	}
}
