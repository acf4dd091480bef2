package main

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// scriptRunners has the test that runs all scripts of a directory.
var scriptRunners = map[string]string{"cmd/hrun/clitest/testdata": "TestScripts", "cmd/hrun/clitest/testdata/ssh": "TestSSHScripts"}

// Each claim has tests, which .ci/run always runs. It counts a skipped test as a failure,
// so they must pass.
func TestSecurityClaimsHaveTests(t *testing.T) {
	const root = "../../.."
	text, err := os.ReadFile(filepath.Join(root, "SECURITY.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## What hrun protects against\n")
	section, _, _ = strings.Cut(section, "\n## ")
	tests, claimed := securityClaims(), map[string]bool{}
	for _, m := range regexp.MustCompile(`(?m)^- (.+)$`).FindAllStringSubmatch(section, -1) {
		claimed[m[1]] = true
		if tests[m[1]] == nil {
			t.Errorf("security.txt names no test for %q", m[1])
		}
	}

	s, err := read(root)
	if err != nil {
		t.Fatal(err)
	}
	none := pools()
	for i := range none {
		none[i].n = 0
	}
	omitted := omit(s.declared(plain, lab), none, rand.New(rand.NewPCG(0, 0)))
	for claim, names := range tests {
		if !claimed[claim] {
			t.Errorf("SECURITY.md no longer says %q", claim)
		}
		for _, name := range names {
			if dir, _, isScript := strings.Cut(name, "/testdata/"); isScript {
				if _, err := os.Stat(filepath.Join(root, name)); err != nil {
					t.Error(err)
				}
				name = dir + "." + scriptRunners[filepath.Dir(name)]
			}
			if !slices.ContainsFunc(s.declared(plain, lab), func(d declaration) bool { return d.String() == name && !omitted[d] }) {
				t.Errorf("%s does not exist, or is not part of every run; it should show %q", name, claim)
			}
		}
	}
}
