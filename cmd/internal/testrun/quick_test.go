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
	const test = `; import "testing"; func TestIt(t *testing.T) {}`
	inModule(t, map[string]string{
		"top.go": "package p", docTests + "/docs_test.go": "package p", "e/e.go": uses("gone"),
		"a/a.go": "package p", "b/b.go": uses("a"), "b/b_test.go": "package p" + test, "c/c.go": uses("b"), "d/d_test.go": uses("a"),
		"low/low.go": "package p", "untested/untested.go": uses("low"), "high/high_test.go": uses("untested") + test,
		"x/x.go": uses("x/in/mid"), "x/in/mid/mid_test.go": uses("x/in/deep") + test, "x/in/deep/deep.go": "package p",
		"x/clitest/cli_test.go": uses("x"), "x/othertest/other_test.go": "package p", "x/user/user.go": uses("x"),
	})
	s, err := read(".")
	if err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		"a/a.go": ". a b d", "a/templates/x.tmpl": ". a b d", "a/a_test.go": "a", "a/testdata/x/x.go": "a", "gone/gone.go": ". e",
		"README.md": ". " + docTests, "low/low.go": ". high low untested", "x/in/deep/deep.go": ". x x/clitest x/in/deep x/in/mid",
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

func (s *source) quickCoversTheEngine(t *testing.T) {
	for file, want := range map[string]string{
		"runner/internal/schedule/failures.go":         "runner",
		"internal/pycompat/pypath/pypath.go":           "internal/jinja/filtertest",
		"internal/config/ansiblecore/python/server.go": "internal/ansible",
		"tasks/task.go":                        archTests,
		"internal/ansible/interp/walk.go":      "recipes/playbook",
		"internal/ansible/module/keys/keys.go": "internal/ansible",
		"cmd/hrun/internal/undocmd/undo.go":    "cmd/hrun/clitest",
	} {
		if got := s.touched([]string{file}); !slices.Contains(got, want) {
			t.Errorf("%s touches %q, but not %s", file, got, want)
		}
	}
}
