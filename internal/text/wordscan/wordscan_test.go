package wordscan

import (
	"regexp"
	"slices"
	"testing"
)

// Saved plans were made with these expressions.
func FuzzScanAgreesWithRegularExpressions(f *testing.F) {
	word := regexp.MustCompile(`\w+`)
	name := regexp.MustCompile(`[A-Za-z_]\w*`)
	onlyName := regexp.MustCompile(`^[A-Za-z_]\w*$`)
	for _, text := range []string{"", "_", "80", "2nd", "eth0", "a\n", "{{ a.b['c-1'] | d(0x1F) }}", "größe", "a\xffb", "/09:@AZ[`az{"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got, want := Words(text), word.FindAllString(text, -1); !slices.Equal(got, want) {
			t.Errorf("Words(%q) = %q, want %q", text, got, want)
		}
		if got, want := slices.Collect(Names(text)), name.FindAllString(text, -1); !slices.Equal(got, want) {
			t.Errorf("Names(%q) = %q, want %q", text, got, want)
		}
		if got, want := IsName(text), onlyName.MatchString(text); got != want {
			t.Errorf("IsName(%q) = %t, want %t", text, got, want)
		}
	})
}
