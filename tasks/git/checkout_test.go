package git_test

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestCheckoutConforms(t *testing.T) {
	version := func(v string) func(string) tasks.Task {
		return func(root string) tasks.Task {
			c := checkout(root)
			c.Version = v
			return c
		}
	}
	fresh := func(t testing.TB, root string) {
		repository(t, root)
		put(t, root+"/srv/x", "")
	}
	cloned := func(t testing.TB, root string) {
		fresh(t, root)
		run(t, root, "clone", "-q", "file://"+root+"/it's origin", root+"/srv/it's $HOME")
		run(t, root+"/srv/it's $HOME", "remote", "set-url", "origin", checkout(root).URL)
	}
	// The same dates make the same commit.
	scratch := t.TempDir()
	first, _ := repository(t, scratch)
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "branch", Task: version("main"), Setup: fresh},
		taskstest.Case{Name: "tag", Task: version("v1"), Setup: fresh},
		taskstest.Case{Name: "commit", Task: version(first), Setup: fresh},
		taskstest.Case{Name: "cloned by somebody", Task: version("main"), Setup: cloned, InSync: true},
		taskstest.Case{Name: "back to a tag", Task: version("v1"), Setup: cloned},
		taskstest.Case{Name: "back to a commit", Task: version(first), Setup: cloned},
		taskstest.Case{Name: "shallow", Setup: fresh, Task: func(root string) tasks.Task {
			c := checkout(root)
			c.Depth = 1
			return c
		}},
		taskstest.Case{Name: "no such version", Task: version("v2"), Setup: cloned, Refused: `no branch or tag "v2"`},
		taskstest.Case{Name: "no repository", Task: version("main"), Setup: func(t testing.TB, root string) { put(t, root+"/srv/x", "") }, Refused: "it's%20origin: "},
		taskstest.Case{Name: "no directory", Task: version(first), Refused: "/srv does not exist"},
		taskstest.Case{Name: "occupied", Task: version(first), Setup: func(t testing.TB, root string) { put(t, root+"/srv/it's $HOME/f", "") }, Refused: "neither empty nor a repository"},
		taskstest.Case{Name: "empty directory", Task: version("main"), Setup: func(t testing.TB, root string) {
			fresh(t, root)
			if err := os.Mkdir(root+"/srv/it's $HOME", 0o700); err != nil {
				t.Fatal(err)
			}
		}},
		taskstest.Case{Name: "dirty", Task: version("v1"), Setup: func(t testing.TB, root string) {
			cloned(t, root)
			put(t, root+"/srv/it's $HOME/f", "mine")
		}, Refused: "changes that would be lost: M f"},
		taskstest.Case{Name: "dirty and forced", Setup: func(t testing.TB, root string) {
			cloned(t, root)
			put(t, root+"/srv/it's $HOME/f", "mine")
		}, Task: func(root string) tasks.Task {
			c := checkout(root)
			c.Force = true
			return c
		}},
		taskstest.Case{Name: "another origin", Task: version("main"), Setup: func(t testing.TB, root string) {
			cloned(t, root)
			run(t, root+"/srv/it's $HOME", "remote", "set-url", "origin", "https://me:hunter2@localhost/")
		}},
	)
}

func TestMovedBranchIsAChangeAndUntrackedFilesStay(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, first, second string) {
		applied(t, h, c, 1)
		put(t, c.Path+"/mine", "mine")
		third := commit(t, h.Root+"/it's origin", "f", "3")
		applied(t, h, c, 1)
		if head := run(t, c.Path, "rev-parse", "HEAD"); head != third || read(t, c.Path+"/f") != "3" || read(t, c.Path+"/mine") != "mine" {
			t.Errorf("head is %s, want %s", head, third)
		}
		c.Version = first
		applied(t, h, c, 1)
		if read(t, c.Path+"/f") != "1" {
			t.Errorf("f is %q", read(t, c.Path+"/f"))
		}
		// Of a commit that is there nobody is asked.
		c.Version = second
		if err := os.Rename(h.Root+"/it's origin", h.Root+"/gone"); err != nil {
			t.Fatal(err)
		}
		applied(t, h, c, 1)
		alone(t, h, "it's $HOME|x")
	})
}

// A new version does not overwrite what git does not track, whether or not git
// ignores it, and neither does Force.
func TestUntrackedFilesAreNotOverwritten(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, second string) {
		applied(t, h, c, 1)
		third := commit(t, h.Root+"/it's origin", "local.conf", "example")
		for ignored, force := range map[string]bool{"local.conf": false, "": true} {
			c.Force = force
			put(t, c.Path+"/.git/info/exclude", ignored+"\n")
			put(t, c.Path+"/local.conf", "mine")
			_, r := h.Apply(c)
			if r.Status == 0 || !strings.Contains(r.Stderr, "local.conf") || read(t, c.Path+"/local.conf") != "mine" || run(t, c.Path, "rev-parse", "HEAD") != second {
				t.Errorf("force %v, ignored %q: status %d, %s", force, ignored, r.Status, r.Stderr)
			}
		}
		c.Force = true
		if err := os.Rename(c.Path+"/local.conf", c.Path+"/moved"); err != nil {
			t.Fatal(err)
		}
		put(t, c.Path+"/f", "changed")
		applied(t, h, c, 1)
		if head := run(t, c.Path, "rev-parse", "HEAD"); head != third || read(t, c.Path+"/f") != "1" || read(t, c.Path+"/moved") != "mine" {
			t.Errorf("head is %s, want %s", head, third)
		}
	})
}

// A directory in place of a file that git tracks may hold others.
func TestForceLeavesWhatIsInPlaceOfAFile(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		applied(t, h, c, 1)
		c.Force = true
		if err := os.Remove(c.Path + "/f"); err != nil {
			t.Fatal(err)
		}
		put(t, c.Path+"/f/mine", "")
		_, err := h.Plan(c)
		if dirty := (*git.DirtyError)(nil); !errors.As(err, &dirty) || !dirty.Untracked || !strings.Contains(err.Error(), "f/mine; move them away") {
			t.Error(err)
		}
	})
}

func TestEmptyDirectoryKeepsItsModeAndGroup(t *testing.T) {
	testenv.NeedRoot(t)
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		for owner, want := range map[string]string{"0:4": "2750 0:4\n644 0:4\n", "1:4": "755 0:0\n644 0:0\n"} {
			path := sh.Word(c.Path)
			err := h.Run("rm -rf " + path + " && mkdir " + path + " && chown " + sh.Word(owner) + " " + path + " && chmod 2750 " + path).Err()
			if err != nil {
				t.Fatal(err)
			}
			change, _ := h.Plan(c)
			if strings.Contains(change.Warning, "from mode 2750 to 755") != (owner == "1:4") {
				t.Errorf("from %s: the warning is %q", owner, change.Warning)
			}
			applied(t, h, c, 1)
			got := h.Run("stat -c '%a %u:%g' " + path + " " + path + "/f").Stdout
			if got != want {
				t.Errorf("from %s: got %q, want %q", owner, got, want)
			}
		}
	})
}

// A file system of its own is filled where it is mounted.
func TestIntoAMountPoint(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		h.Isolate("-m")
		path := sh.Word(c.Path)
		if err := h.Run("mkdir " + path + " && mount -t tmpfs none " + path).Err(); err != nil {
			t.Fatal(err)
		}
		applied(t, h, c, 1)
		if got := h.Run("cat " + path + "/f").Stdout; got != "1" {
			t.Errorf("f is %q", got)
		}
	})
}

// The directory may be elsewhere, if no one else has made the link that leads there.
func TestThroughALink(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		if err := errors.Join(os.Mkdir(h.Root+"/real", 0o755), os.Symlink("../real", c.Path)); err != nil {
			t.Fatal(err)
		}
		applied(t, h, c, 1)
		commit(t, h.Root+"/it's origin", "f", "3")
		applied(t, h, c, 1)
		if target, err := os.Readlink(c.Path); target != "../real" || read(t, h.Root+"/real/f") != "3" {
			t.Errorf("the link leads to %q, %v", target, err)
		}
		t.Run("a link of someone else", func(t *testing.T) {
			testenv.NeedRoot(t)
			if err := os.Lchown(c.Path, 4, 4); err != nil {
				t.Fatal(err)
			}
			if _, err := h.Plan(c); err == nil || !strings.Contains(err.Error(), "is a link to ../real, not a directory") {
				t.Error(err)
			}
			h.Shell.Env = append(h.Shell.Env, "SUDO_UID=4") // who needs no link to lead root anywhere
			if change, err := h.Plan(c); err != nil || !change.Empty() {
				t.Errorf("%+v, %v", change, err)
			}
		})
	})
}

func TestNothingIsLeftOfAFailure(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		c.Version = strings.Repeat("ab", 20)
		if _, r := h.Apply(c); r.Status == 0 || !strings.Contains(r.Stderr, "is not in the repository") {
			t.Errorf("status %d, %s", r.Status, r.Stderr)
		}
		alone(t, h, "x")
		c.URL = "http://127.0.0.1:1/x"
		if _, r := h.Apply(c); r.Status == 0 || !strings.Contains(r.Stderr, "127.0.0.1") {
			t.Errorf("status %d, %s", r.Status, r.Stderr)
		}
		alone(t, h, "x")
	})
}

func TestErrorsAreTyped(t *testing.T) {
	c := git.Checkout{URL: "https://example.org/x.git", Path: "/srv/x", Version: "main", User: "app"}
	var user *git.UnknownUserError
	if _, err := c.Plan("absent\nno user\n"); !errors.As(err, &user) {
		t.Error(err)
	}
	if _, err := c.Plan("absent\nno git\n"); !errors.Is(err, git.ErrNoGit) {
		t.Error(err)
	}
	var remote *git.RemoteError
	if _, err := c.Plan("absent\nunreachable fatal: no\n"); !errors.As(err, &remote) {
		t.Error(err)
	}
	if _, err := c.Plan("absent\nremote " + strings.Repeat("a", 40) + "\trefs/heads/main\nremote " + strings.Repeat("b", 40) + "\trefs/tags/main\n"); !errors.As(err, &remote) {
		t.Error(err)
	}
	var missing *file.MissingError
	if _, err := c.Plan("missing\n"); !errors.As(err, &missing) {
		t.Error(err)
	}
	var dirty *git.DirtyError
	commit := strings.Repeat("a", 40)
	if _, err := c.Plan("directory 755 0:0 root:root\nremote " + commit + "\trefs/heads/main\nrepository\norigin same\nhead " + commit + "\ndirty  M f\n"); !errors.As(err, &dirty) {
		t.Error(err)
	}
}

// Without encryption, only a commit ID guarantees the content.
func TestWarnOfAnInsecureAddress(t *testing.T) {
	commit := strings.Repeat("a", 40)
	got := "directory 755 0:0 root:root\nremote " + commit + "\trefs/heads/main\nrepository\norigin same\nhead " + commit + "\n"
	for _, c := range []struct {
		url, version string
		warns        bool
	}{
		{"http://example.org/x.git", "main", true},
		{"http://example.org/x.git", commit, false},
		{"https://example.org/x.git", "main", false},
		{"git@example.org:x.git", "main", false},
		{"http://localhost:3000/x.git", "main", false},
		{"http://[::1]/x.git", "main", false},
	} {
		change, err := git.Checkout{URL: c.url, Path: "/srv/x", Version: c.version}.Plan(got)
		if err != nil || !change.Empty() || strings.Contains(change.Warning, "anyone on the network can change what is fetched from "+c.url) != c.warns || (change.Warning != "") != c.warns {
			t.Errorf("%s at %s: warning %q, %v", c.url, c.version, change.Warning, err)
		}
	}
}

func TestPlans(t *testing.T) {
	c := git.Checkout{URL: "https://example.org/app.git", Path: "/srv/app", Version: "v1.2"}
	full := git.Checkout{
		URL: "git@example.org:app.git", Path: "/srv/app", Version: strings.Repeat("ab", 20),
		User: "app", Force: true, Depth: 1, Submodules: true, Within: time.Minute,
	}
	taskstest.Plans(t, map[string]tasks.Task{"tag": c, "commit": full})
	taskstest.Golden(t, "tag-probe", c.Probe())
	taskstest.Golden(t, "commit-probe", full.Probe())
}

func TestValidate(t *testing.T) {
	good := git.Checkout{URL: "https://example.org/x", Path: "/srv/x", Version: "main"}
	for _, address := range []string{"https://h/x", "http://h/x", "ssh://git@h:22/x", "git@h:x.git", "alias:org/x.git", "https://org@h/x", "file:///x"} {
		c := good
		c.URL = address
		if err := c.Validate(); err != nil {
			t.Error(err)
		}
	}
	faulty := []git.Checkout{{}}
	for _, address := range []string{"", "x", "/x", "-x", "https:///x", "https://u:p@h/x", "https://ghp_token@h/x", "https://abcdefghi-klmnopq_s1@h/x", "https://" + strings.Repeat("a1", 20) + "@h/x", "u:p@h:x", "https:/h/x", "ext::x", "ssh://u:p@h/x", "ssh://-oProxyCommand=x/y", "ext::sh -c x", "file://h/x", "https://h/a b", "git@h:a\nb"} {
		c := good
		c.URL = address
		faulty = append(faulty, c)
	}
	for _, version := range []string{"", "-f", "a b", "a..b", "a/", "a.lock", "a\nb", "refs/*", "a:b"} {
		c := good
		c.Version = version
		faulty = append(faulty, c)
	}
	user, depth, within := good, good, good
	user.User, depth.Depth, within.Within = "a b", -1, -1
	for _, c := range append(faulty, user, depth, within) {
		if c.Validate() == nil {
			t.Errorf("Validate accepts %+v", c)
		}
		if _, err := c.Plan("absent\n"); err == nil {
			t.Errorf("Plan accepts %+v", c)
		}
	}
}
