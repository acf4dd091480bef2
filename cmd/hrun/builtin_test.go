package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// printed returns what "hrun recipes NAME" prints.
func printed(t *testing.T, name string) string {
	t.Helper()
	var out, said strings.Builder
	p := cli.Program{Args: []string{"recipes", name}, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &said, Getenv: os.Getenv, Recipes: builtin.Recipes()}
	if status := p.Run(t.Context()); status != 0 {
		t.Fatalf("recipes %s: exit %d, %s", name, status, said.String())
	}
	return out.String()
}

func TestParametersAreDescribedWithoutTheSource(t *testing.T) {
	t.Setenv("PATH", "")
	if out := printed(t, "hapx/verify"); !regexp.MustCompile(`(?m)^  cluster +string .*\n +corosync's cluster name`).MatchString(out) {
		t.Error(out)
	}
}

func TestDerivedDefaultsAreShown(t *testing.T) {
	for _, r := range builtin.Recipes() {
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
