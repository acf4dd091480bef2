package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// printed returns what "hrun recipes NAME" prints.
func printed(t *testing.T, name string, extra ...cli.Recipe) string {
	t.Helper()
	var out, said strings.Builder
	p := cli.Program{Args: []string{"recipes", name}, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &said, Getenv: os.Getenv, Recipes: append(builtin(), extra...)}
	if status := p.Run(t.Context()); status != 0 {
		t.Fatalf("recipes %s: exit %d, %s", name, status, said.String())
	}
	return out.String()
}

func TestRecipesPointToTheirDescriptions(t *testing.T) {
	for _, r := range builtin() {
		page := regexp.MustCompile(`docs/reference/\w+\.md`).FindString(printed(t, r.Name))
		if _, err := os.ReadFile(filepath.Join("..", "..", page)); err != nil {
			t.Errorf("%s: %v", r.Name, err)
		}
	}
	// A recipe without a page lists its Go types instead, including the nested ones.
	custom := builtin()[0]
	custom.Name = "custom"
	out := printed(t, custom.Name, custom)
	for _, name := range []string{"hapx.Recipe", "haproxy.Proxy", "haproxy.Server"} {
		if strings.Count(out, "go doc github.com/hrun-dev/hrun/recipes/"+name+"\n") != 1 {
			t.Errorf("want %s once:\n%s", name, out)
		}
	}
}

func TestDerivedDefaultsAreShown(t *testing.T) {
	for _, r := range builtin() {
		out := printed(t, r.Name)
		for name, text := range r.DefaultTexts {
			if !regexp.MustCompile(`(?m)^  ` + regexp.QuoteMeta(name) + ` .*  ` + regexp.QuoteMeta(text) + `$`).MatchString(out) {
				t.Errorf("%s: no parameter %s with the default %q", r.Name, name, text)
			}
		}
	}
	if row := regexp.MustCompile(`(?m)^.*\.(grace|quorum_policy|two_node) .* -$`).FindString(printed(t, "hapx/verify")); row != "" {
		t.Errorf("no default: %s", row)
	}
}
