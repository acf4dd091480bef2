package git_test

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// scratch returns a host with the repository, on which git may clone submodules
// from files.
func scratch(t *testing.T) (h *taskstest.Host, c git.Checkout, origin, first, second string) {
	t.Helper()
	h = taskstest.NewHost(t, "dash", nil)
	first, second = repository(t, h.Root)
	put(t, h.Root+"/srv/x", "")
	h.Shell.Env = append(h.Shell.Env, "GIT_ALLOW_PROTOCOL=file")
	return h, checkout(h.Root), h.Root + "/it's origin", first, second
}

func refusesToLose(t *testing.T, h *taskstest.Host, c git.Checkout, commit string) {
	t.Helper()
	_, err := h.Plan(c)
	if dirty := (*git.DirtyError)(nil); !errors.As(err, &dirty) || len(dirty.Commits) != 1 || !strings.Contains(err.Error(), commit[:7]+" hotfix") {
		t.Fatalf("error is %v, want one that names %s", err, commit)
	}
}

func TestLocalCommitsAreNotLost(t *testing.T) {
	h, c, _, first, second := scratch(t)
	c.Version = second
	applied(t, h, c, 1)
	c.Version = first // no ref leads to the second commit, but it was fetched
	applied(t, h, c, 1)

	c.Version = "main"
	refusesToLose(t, h, c, commit(t, c.Path, "f", "hotfix"))
	run(t, c.Path, "branch", "saved")
	applied(t, h, c, 1)

	refusesToLose(t, h, c, commit(t, c.Path, "f", "hotfix"))
	c.Force = true
	applied(t, h, c, 1)
}

func TestNewTagOnTheSameCommit(t *testing.T) {
	h, c, origin, _, _ := scratch(t)
	applied(t, h, c, 1)
	run(t, origin, "tag", "-m", "release", "v2")
	c.Version = "v2"
	applied(t, h, c, 1)
	if got := run(t, c.Path, "describe"); got != "v2" {
		t.Errorf("git describe prints %s", got)
	}
}

func TestSubmodulesComeAndGo(t *testing.T) {
	h, c, origin, _, _ := scratch(t)
	add := func(to, name string) {
		run(t, to, "-c", "protocol.file.allow=always", "submodule", "-q", "add", h.Root+"/"+name, name)
		run(t, to, "commit", "-qm", name)
	}
	for _, name := range []string{"inner", "a plugin", "theme"} {
		run(t, h.Root, "init", "-q", "-b", "main", name)
		commit(t, h.Root+"/"+name, "d/code", name)
	}
	add(h.Root+"/a plugin", "inner")
	add(origin, "a plugin")
	add(origin, "theme")
	with := run(t, origin, "rev-parse", "HEAD")
	c.Submodules = true
	applied(t, h, c, 1)
	refusesToLose(t, h, c, commit(t, c.Path+"/theme", "d/code", "hotfix"))
	run(t, c.Path+"/theme", "branch", "saved")

	put(t, c.Path+"/theme/upload", "mine")
	run(t, origin, "rm", "-q", "a plugin", "theme")
	commit(t, origin, "a plugin", "a file now")
	commit(t, origin, "blocked", "theirs")
	put(t, c.Path+"/blocked", "mine")
	if _, r := h.Apply(c); r.Err() == nil {
		t.Fatal("an untracked file was overwritten")
	}
	if read(t, c.Path+"/a plugin/inner/d/code") != "inner" || run(t, c.Path, "diff", "--name-only") != "theme" || read(t, c.Path+"/theme/d/code") != "hotfix" {
		t.Error("the refused update did not restore the submodules")
	}
	if err := os.Remove(c.Path + "/blocked"); err != nil {
		t.Fatal(err)
	}
	applied(t, h, c, 1)
	left, err := os.ReadDir(c.Path + "/theme")
	if err != nil || len(left) != 1 || left[0].Name() != "upload" || read(t, c.Path+"/a plugin") != "a file now" {
		t.Errorf("the removed submodule holds %v, %v", left, err)
	}

	c.Version = with
	applied(t, h, c, 1)
	if read(t, c.Path+"/a plugin/inner/d/code") != "inner" || read(t, c.Path+"/theme/d/code") != "theme" {
		t.Error("the rollback did not restore the submodules")
	}
}

func TestSSHCommandOfTheUser(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"ssh": `echo "ssh was told $*" >&2; exit 255`})
	put(t, h.Root+"/gitconfig", "[core]\nsshCommand = ssh -i /deploy.key\n")
	h.Shell.Env = append(h.Shell.Env, "GIT_CONFIG_GLOBAL="+h.Root+"/gitconfig")
	_, err := h.Plan(git.Checkout{URL: "localhost:org/app.git", Path: h.Root + "/x", Version: "main"})
	if err == nil || !strings.Contains(err.Error(), "-i /deploy.key -o BatchMode=yes") {
		t.Error(err)
	}
}
