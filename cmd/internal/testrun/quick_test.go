package main

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func TestTouchedPackages(t *testing.T) {
	uses := func(pkg string) string { return `package p; import _ "` + module + "/" + pkg + `"` }
	inModule(t, map[string]string{
		"top.go": "package p", "a/a.go": "package p", "b/b.go": uses("a"), "c/c.go": uses("b"), "d/d_test.go": uses("a"), "e/e.go": uses("gone"),
	})
	s, err := read(".")
	if err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		"a/a.go": "a b d", "a/templates/x.tmpl": "a b d", "a/a_test.go": "a", "a/testdata/x/x.go": "a", "gone/gone.go": "e", "README.md": ".",
	} {
		if got := strings.Join(s.touched([]string{file}), " "); got != want {
			t.Errorf("%s touches %q, want %q", file, got, want)
		}
	}
}

func TestChangedFiles(t *testing.T) {
	inModule(t, map[string]string{"same": "1", "edited": "1", "deleted": "1", "moved": "2", ".gitignore": "ignored"})
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	const script = `commit() { git add . && git -c user.name=Ann -c user.email=ann@example.com commit -qm "$1"; }
git init -q && commit first && git mv moved there && commit second && echo >>edited && rm deleted && touch 'néw one' ignored`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	got, err := changedFiles(t.Context(), "HEAD~")
	if want := []string{"deleted", "edited", "moved", "there", "néw one"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}

func (s *source) rootTestsExist(t *testing.T) {
	for _, name := range rootTests() {
		if !slices.ContainsFunc(s.declared(plain), func(d declaration) bool { return d.String() == name }) {
			t.Errorf("root.txt names %s, which does not exist", name)
		}
	}
}
