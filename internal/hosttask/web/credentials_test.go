package web

import (
	"strings"
	"testing"
)

func TestCredentials(t *testing.T) {
	for address, want := range map[string]string{
		"https://0123456789abcdef@example.com/a.git": "0123456789abcdef",
		"https://short@example.com/a.git":            "short@",
		"https://short:x-oauth-basic@example.com/a":  "x-oauth-basic short",
		"https://ann:p%40ss@example.com/a.git":       "p%40ss p@ss",
		"ssh://git@example.com/a.git":                "",
		"https://example.com/@a":                     "",
	} {
		if got := strings.Join(credentials(address), " "); got != want {
			t.Errorf("%s: masks %q, want %q", address, got, want)
		}
	}
}
