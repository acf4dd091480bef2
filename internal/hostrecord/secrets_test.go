package hostrecord

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/secret"
)

func TestSecretsIn(t *testing.T) {
	mask := strings.NewReplacer("one", secret.Placeholder, "t/wo", secret.Placeholder).Replace
	for name, want := range map[string][]string{
		"/srv/plain":     nil,
		"/srv/a-one.key": {"one"},
		"/one-t/wo":      {"one", "t/wo"},
		"/t/wo/one":      {"t/wo/one"},
	} {
		if got := SecretsIn([]string{name}, mask); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestIndexKeepsTheSecretsOfItsPaths(t *testing.T) {
	full := summary{paths: map[string]Latest{"/hook-one": {Path: "/hook-one", Run: Run{ID: "a"}}}, secrets: []string{"gone", "one"}}
	var read summary
	read.read(full.text())
	if !slices.Equal(read.secrets, []string{"one"}) {
		t.Errorf("got %q", read.secrets)
	}
}
