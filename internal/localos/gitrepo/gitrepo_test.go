package gitrepo_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
)

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	options := []string{"-C", dir, "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"}
	out, err := gitrepo.Command(t.Context(), append(options, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v: %s", args[0], err, out)
	}
	return strings.TrimSpace(string(out))
}

// create makes a repository with two commits and the directory "deploy", and returns what is true of that directory.
func create(t *testing.T, name string) gitrepo.Checkout {
	t.Helper()
	top, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	err = os.Mkdir(filepath.Join(top, "deploy"), 0o700)
	if err != nil {
		t.Fatal(err)
	}
	git(t, top, "init", "-q")
	git(t, top, "remote", "add", "origin", "git@git.example:ops/"+name)
	git(t, top, "commit", "--allow-empty", "-m", name)
	git(t, top, "commit", "--allow-empty", "-m", "second")
	return gitrepo.Checkout{
		Top: top, Prefix: "deploy/", Origin: "git.example/ops/" + name,
		Commit: git(t, top, "rev-parse", "HEAD"), First: git(t, top, "rev-parse", "HEAD^"),
	}
}

func TestCheckoutInTheHookOfAnotherRepository(t *testing.T) {
	shop, blog := create(t, "shop"), create(t, "blog")
	for name, value := range map[string]string{
		"GIT_DIR":              blog.Top + "/.git",
		"GIT_COMMON_DIR":       blog.Top + "/.git",
		"GIT_WORK_TREE":        blog.Top,
		"GIT_OBJECT_DIRECTORY": blog.Top + "/.git/objects",
		"GIT_CONFIG":           blog.Top + "/.git/config",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, value)
			got := gitrepo.Of(t.Context(), filepath.Join(shop.Top, "deploy"))
			if got != shop {
				t.Errorf("got %+v, want %+v", got, shop)
			}
		})
	}
}

func TestRemoteLeavesOutWhatDiffersBetweenClones(t *testing.T) {
	top := create(t, "shop").Top
	for address, want := range map[string]string{
		"git@git.example:ops/shop.git":                 "git.example/ops/shop",
		"ssh://git@Git.Example:2222/ops/shop/":         "git.example/ops/shop",
		"https://ann:secret@git.example/ops/shop":      "git.example/ops/shop",
		"https://ann:se%cr@t@git.example/ops/shop":     "git.example/ops/shop",
		"https://ann:se/cret@git.example/ops/shop":     "git.example/ops/shop",
		"hg::https://ann:secret@git.example/ops/shop":  "hg/:https://git.example/ops/shop",
		"codecommit://profile@Shop":                    "shop",
		"/srv/git/shop.git":                            "/srv/git/shop",
		"https://git.example/ops/shop@old/and/archive": "git.example/ops/shop@old/and/archive",
	} {
		git(t, top, "config", "remote.origin.url", address)
		got, err := gitrepo.Remote(t.Context(), top, "origin")
		if got != want || err != nil {
			t.Errorf("%s: got %q, %v, want %q", address, got, err, want)
		}
	}
}
