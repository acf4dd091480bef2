package pyreq

import (
	"strings"
	"testing"
)

func TestVersionsAreOrdered(t *testing.T) {
	ordered := strings.Fields("0.9 1.0.dev1 1.0a1.dev1 1.0a1 1.0b2 1.0rc1 1.0 1.0.post1.dev1 1.0-1 1.0.1 1.2 1.10 1!0.1")
	for i, a := range ordered {
		for j, b := range ordered {
			if allows(">=", b, a) != (i >= j) || allows("==", b, a) != (i == j) {
				t.Errorf("%s and %s are in the wrong order", a, b)
			}
		}
	}
}

func TestUnmet(t *testing.T) {
	installed := Read(`has Toy_A 1.4.0+local
needs toy-lib (>=1)
needs absent; sys_platform == "win32"
needs toy-more>2 ; extra == 'more'
has toy.lib 2.0rc1
needs toy-a
has toy-more 2.post1
has toy-a 9
`)
	for text, want := range map[string]string{
		"toy-a": "", "TOY.A==1.4": "", "toy-a==1.*": "", "toy-a~=1.2": "", "toy-a >1, !=1.5": "", "toy-a===1.4.0+local": "",
		"toy-a~=1.2.0": "toy-a", "toy-a==1.4+other": "toy-a", "toy-a!=1.*": "toy-a", "toy-a==9": "toy-a",
		"toy-lib<2": "toy-lib", "toy-a[more]": "toy-more", "nosuch": "nosuch",
	} {
		r, ok := Parse(text)
		if got, _ := installed.Unmet(r); !ok || got.Name != want {
			t.Errorf("%s: %q is unmet, want %q", text, got.Name, want)
		}
		if !(Installed{r.Name: {Version: r.Example()}}).Has(r) {
			t.Errorf("%s does not allow its example %s", text, r.Example())
		}
	}
}

func TestParseLeavesTheRestToPip(t *testing.T) {
	for _, text := range []string{"", ".", "./a", "-e a", "a.whl", "a-1.tar.gz", "a @ file:///a", "git+ssh://a/b", `a; os_name == "nt"`, "a=1", "a b"} {
		if r, ok := Parse(text); ok {
			t.Errorf("%q is read as %v", text, r)
		}
	}
}
