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
	if out := printed(t, "hapx/verify"); !regexp.MustCompile(`(?m)^  cluster +string.*\n( +default: .*\n)? +corosync's cluster name`).MatchString(out) {
		t.Error(out)
	}
}

func TestDerivedDefaultsAreShown(t *testing.T) {
	for _, r := range builtin.Recipes() {
		out := printed(t, r.Name)
		for name, text := range r.DefaultTexts {
			if !regexp.MustCompile(`(?m)^  ` + regexp.QuoteMeta(name) + ` .*(  |\n +default: )` + strings.ReplaceAll(regexp.QuoteMeta(text), " ", `\s+`) + `$`).MatchString(out) {
				t.Errorf("%s: no parameter %s with the default %q", r.Name, name, text)
			}
		}
	}
	if row := regexp.MustCompile(`(?m)^.*\.(grace|quorum_policy|two_node) .* -$`).FindString(printed(t, "hapx/verify")); row != "" {
		t.Errorf("no default: %s", row)
	}
}

func TestOneSectionOfARecipe(t *testing.T) {
	for _, name := range []string{"proxy.check", "hapx.proxy.check"} {
		out, _ := runHrun(t, "recipes", "hapx", name)
		rows := regexp.MustCompile(`(?m)^  [a-z]\S*`).FindAllString(out, -1)
		if len(rows) < 3 || len(rows) != strings.Count(out, "\n  proxy.check.")+1 || rows[0] != "  proxy.check" {
			t.Errorf("%s:\n%s", name, out)
		}
	}
	for name, want := range map[string]string{
		"proxy.servers.name":   "\n  proxy.servers[].name  string",
		"proxy.servers[].name": "\n  proxy.servers[].name  string",
		"proxy.chekc":          `recipe hapx: unknown parameter "proxy.chekc" (did you mean "proxy.check"?)`,
		"prxy.check":           `(did you mean "proxy"?)`,
		"check":                `(did you mean "proxy.check"`,
		"proxy.check.zzzzzz":   "; proxy.check has ",
		"cluster.zzzzzz":       "; the recipe has ",
	} {
		if out, status := runHrun(t, "recipes", "hapx", name); !strings.Contains(out, want) || (status == 5) == (want[0] == '\n') {
			t.Errorf("%s: exit %d, want %q:\n%s", name, status, want, out)
		}
	}
}

// Only a single word, such as a list of ciphers, may be too long: it must stay easy to copy.
func TestParametersFitTheScreen(t *testing.T) {
	t.Setenv("PATH", "")
	for _, r := range builtin.Recipes() {
		for _, line := range regexp.MustCompile(`(?m)^  .{79,}$`).FindAllString(printed(t, r.Name), -1) {
			if len(strings.Fields(line)) > 1 {
				t.Errorf("%s: %s", r.Name, line)
			}
		}
	}
}
