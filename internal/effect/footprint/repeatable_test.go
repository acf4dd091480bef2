package footprint

import "testing"

func TestRepeatable(t *testing.T) {
	for script, want := range map[string]bool{
		"cat a | grep b 2>/dev/null": true,
		"/bin/cat <a 2>&1 || true":   true,
		"jq -r .version a.json":      true,
		"cat a; rm a":                false,
		`echo "$(rm "$a")"`:          false,
		`cat a >>"$log"`:             false,
		"cat a >&b":                  false,
		"sort --output=a b":          false,
		"./cat a":                    false,
		"PATH=. cat a":               false,
		"cat a; date":                false,
		"cat a; echo $$":             false,
		"head -c 8 a /dev/urandom":   false,
		"cat 'a":                     false,
	} {
		if Repeatable(script) != want {
			t.Errorf("%s: want %v", script, want)
		}
	}
}
