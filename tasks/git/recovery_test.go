package git_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// eachKind runs a test for every kind of host.
func eachKind(t *testing.T, test func(t *testing.T, kind string)) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) { test(t, kind) })
	}
}

// scratchOf is like [scratch] for a kind of host. Its git speaks German, if it has the translation.
func scratchOf(t *testing.T, kind string) (*taskstest.Host, git.Checkout) {
	t.Helper()
	h := taskstest.NewHost(t, kind, nil)
	repository(t, h.Root)
	put(t, h.Root+"/srv/x", "")
	h.Shell.Env = append(h.Shell.Env, "GIT_ALLOW_PROTOCOL=file", "LC_ALL=C.UTF-8", "LANGUAGE=de")
	return h, checkout(h.Root)
}

// in runs a script in a directory.
func in(t *testing.T, h *taskstest.Host, dir string, script sh.Script) {
	t.Helper()
	err := h.Run(sh.Cmd("cd", dir) + " && " + script).Err()
	if err != nil {
		t.Fatal(err)
	}
}

// release commits what a script does to the origin, and new content for two files at which [interrupt] can stop git.
func release(t *testing.T, h *taskstest.Host, script sh.Script) string {
	t.Helper()
	origin := h.Root + "/it's origin"
	in(t, h, origin, script+` && echo '*.stop filter=stop' >>.gitattributes && git rev-parse HEAD | tee m.stop >z.stop`)
	run(t, origin, "add", "-A")
	run(t, origin, "commit", "-qm", "release")
	return run(t, origin, "rev-parse", "HEAD")
}

// attempt returns the error of the plan, or else of its script.
func attempt(h *taskstest.Host, c git.Checkout) error {
	change, err := h.Plan(c)
	if err != nil {
		return err
	}
	return h.Run(change.Script()).Err()
}

// stopAtHEAD applies the task, and has git fail after it has written the files and the index.
func stopAtHEAD(t *testing.T, h *taskstest.Host, c git.Checkout) {
	t.Helper()
	put(t, c.Path+"/.git/HEAD.lock", "")
	if attempt(h, c) == nil {
		t.Fatal("git has finished")
	}
	in(t, h, c.Path, "rm .git/HEAD.lock")
}

func TestRecoveryOfRandomTrees(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		names := []string{"a", "a/f", "a/d/f", `n "é"`, "n\tl/f", "x", "x/f"}
		for seed := range uint64(6) {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				random := rand.New(rand.NewPCG(seed, 0))
				h, c := scratchOf(t, kind)
				tree := func() string {
					script := sh.Script("git rm -qrf .")
					for _, i := range random.Perm(len(names))[:4] {
						name := sh.Word(names[i])
						write := sh.Script(fmt.Sprint("echo ", random.IntN(2), " >")) + name
						if random.IntN(4) == 0 {
							write = "ln -s nowhere " + name
						}
						script += "\n[ -e " + name + " ] || [ -L " + name + " ] || { " + sh.Cmd("mkdir", "-p", path.Dir(names[i])) + " && " + write + "; }"
					}
					return release(t, h, script+"\n:")
				}
				versions := []string{tree(), tree(), tree()}
				c.Version = versions[0]
				applied(t, h, c, 1)
				c.Version = versions[1]
				if stop := random.IntN(3); stop < 2 {
					interrupt(t, h, c, []string{"m.stop", "z.stop"}[stop])
				} else {
					stopAtHEAD(t, h, c)
				}
				c.Version = versions[random.IntN(3)]

				// Whether the run refuses or not, an ignored file of the user stays.
				put(t, c.Path+"/.git/info/exclude", "*\n")
				mine := c.Path + "/" + names[random.IntN(len(names))]
				_, err := os.Lstat(mine)
				if os.IsNotExist(err) && os.WriteFile(mine, []byte("mine"), 0o644) == nil {
					refusal := attempt(h, c)
					if read(t, mine) != "mine" {
						t.Fatalf("%s is overwritten: %v", mine, refusal)
					}
					in(t, h, c.Path, sh.Cmd("rm", mine))
				}
				c.Force = true // the removed file may be a tracked one
				err = attempt(h, c)
				if err != nil {
					t.Fatal(err)
				}
				wantCommit(t, c, c.Version, "")
			})
		}
	})
}

func TestIndexAheadOfHEAD(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		for _, mine := range []string{"", "config.yml", "data/db"} {
			h, c := scratchOf(t, kind)
			c.Version = release(t, h, `echo sample >config.yml && echo old >data`)
			applied(t, h, c, 1)
			c.Version = release(t, h, `rm config.yml data && mkdir data && : >data/keep && printf 'config.yml\ndb\n' >.gitignore`)
			stopAtHEAD(t, h, c)
			if mine == "" {
				applied(t, h, c, 1)
				continue
			}
			put(t, c.Path+"/"+mine, "mine")
			err := attempt(h, c)
			if err == nil || read(t, c.Path+"/"+mine) != "mine" {
				t.Errorf("%s: got the error %v", mine, err)
			}
		}
	})
}

func TestStagedContentSurvivesRecovery(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		for _, first := range []bool{false, true} {
			h, c := scratchOf(t, kind)
			if first {
				run(t, h.Root, "init", "-q", c.Path)
			} else {
				applied(t, h, c, 1)
			}
			c.Version = release(t, h, "echo new >a")
			interrupt(t, h, c, "m.stop")
			in(t, h, c.Path, "echo mine >a && git add a && echo new >a")
			err := attempt(h, c)
			if !strings.Contains(fmt.Sprint(err), "would be lost: A a;") {
				t.Errorf("got %v", err)
			}
			c.Force = true
			applied(t, h, c, 1)
		}
	})
}

func TestRecoveryWithSubmodules(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		for _, update := range []sh.Script{":", "git rm -q gone", "git mv gone moved"} {
			h, c := scratchOf(t, kind)
			run(t, h.Root, "init", "-q", "lib")
			commit(t, h.Root+"/lib", "code", "theirs")
			c.Submodules = true
			c.Version = release(t, h, `git submodule -q add "$ROOT/lib" gone && git submodule -q add "$ROOT/lib" kept`)
			applied(t, h, c, 1)
			c.Version = release(t, h, update)
			interrupt(t, h, c, "m.stop")
			run(t, c.Path, "config", "submodule.recurse", "true")
			put(t, c.Path+"/kept/code", "mine")
			err := attempt(h, c)
			if !strings.Contains(fmt.Sprint(err), "M kept/code") || read(t, c.Path+"/kept/code") != "mine" {
				t.Errorf("%s: got %v", update, err)
			}
			put(t, c.Path+"/kept/code", "theirs")
			applied(t, h, c, 1)
			wantCommit(t, c, c.Version, "")
		}
	})
}

func TestRecoveryWithSettings(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		for _, setting := range []sh.Script{
			"git config core.splitIndex true && git config splitIndex.sharedIndexExpire now && git update-index --split-index",
			"git sparse-checkout set --cone --sparse-index nothing",
			"git config core.ignoreStat true && git ls-files | git update-index --assume-unchanged --stdin",
			"echo 'y eol=crlf' >.git/info/attributes",
		} {
			h, c := scratchOf(t, kind)
			older, newer := releases(t, h)
			c.Version = older
			applied(t, h, c, 1)
			in(t, h, c.Path, setting)
			c.Version = newer
			interrupt(t, h, c, "z.stop")
			c.Version = older
			applied(t, h, c, 1)
			wantCommit(t, c, older, "")
			if read(t, c.Path+"/z.stop") != "old\n" {
				t.Errorf("after %s, the file is not restored", setting)
			}
		}
	})
}

func TestFileThatGitCannotWrite(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		h, c := scratchOf(t, kind)
		c.Version = release(t, h, "head -c 3000000 /dev/zero >large")
		for _, what := range []string{"clone", "update"} {
			change, _ := h.Plan(c)
			r := h.Run("trap '' XFSZ; ulimit -f 1024\n" + change.Script())
			if r.Status == 0 {
				t.Errorf("the %s succeeds with a part of the file", what)
			}
			applied(t, h, c, 1)
			wantCommit(t, c, c.Version, "")
			c.Version = release(t, h, "echo >>large")
		}
	})
}

func TestFileThatGitCannotWriteInASubmodule(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		h, c := scratchOf(t, kind)
		run(t, h.Root, "init", "-q", "lib")
		commit(t, h.Root+"/lib", "code", "first")
		c.Submodules = true
		c.Version = release(t, h, `git submodule -q add "$ROOT/lib" lib`)
		applied(t, h, c, 1)
		in(t, h, h.Root+"/lib", "head -c 3000000 /dev/zero >large && git add large")
		commit(t, h.Root+"/lib", "code", "second")
		c.Version = release(t, h, "git submodule -q update --remote")
		change, _ := h.Plan(c)
		if h.Run("trap '' XFSZ; ulimit -f 1024\n"+change.Script()).Status == 0 {
			t.Error("the update succeeds with a part of the file")
		}
		applied(t, h, c, 1)
		wantCommit(t, c, c.Version, "")
	})
}

// failsWithoutPrivileges expects an update to fail for a root that has to respect modes.
func failsWithoutPrivileges(t *testing.T, h *taskstest.Host, c git.Checkout) {
	t.Helper()
	change, err := h.Plan(c)
	if err != nil {
		t.Fatal(err)
	}
	// BusyBox has a setpriv without this option.
	r := h.Run(sh.Cmd("/usr/bin/setpriv", "--bounding-set=-dac_override", "sh", "-c", string(change.Script())))
	if !strings.Contains(fmt.Sprint(r.Err()), "d/old") {
		t.Errorf("the error is %v, want one that names the file", r.Err())
	}
}

func TestFileThatGitCannotRemove(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		testenv.NeedRoot(t)
		h, c := scratchOf(t, kind)
		c.Version = release(t, h, "mkdir b d && touch b/old b/kept d/old d/kept")
		applied(t, h, c, 1)
		c.Version = release(t, h, "rm b/old d/old")
		in(t, h, c.Path, "chmod a-w b d")
		failsWithoutPrivileges(t, h, c)
		in(t, h, c.Path, "chmod u+w b")
		failsWithoutPrivileges(t, h, c)
		applied(t, h, c, 1)
		wantCommit(t, c, c.Version, "")
	})
}

func TestFileThatGitCannotRemoveInASubmodule(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		testenv.NeedRoot(t)
		h, c := scratchOf(t, kind)
		run(t, h.Root, "init", "-q", "lib")
		in(t, h, h.Root+"/lib", "mkdir d && touch d/old d/kept && git add d")
		commit(t, h.Root+"/lib", "code", "first")
		c.Submodules = true
		c.Version = release(t, h, `git submodule -q add "$ROOT/lib" lib`)
		applied(t, h, c, 1)
		in(t, h, h.Root+"/lib", "git rm -q d/old && touch new && git add new")
		commit(t, h.Root+"/lib", "code", "second")
		c.Version = release(t, h, "git submodule -q update --remote")
		in(t, h, c.Path, "chmod a-w lib/d")
		failsWithoutPrivileges(t, h, c)
		failsWithoutPrivileges(t, h, c)
		applied(t, h, c, 1)
		wantCommit(t, c, c.Version, "")
	})
}

func TestRecoveryUsesTheAttributesOfHEAD(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		h, c := scratchOf(t, kind)
		older := release(t, h, "echo old >.env")
		c.Version = older
		applied(t, h, c, 1)
		c.Version = release(t, h, "echo new >.env && echo '* text eol=crlf' >.gitattributes")
		stopAtHEAD(t, h, c)
		c.Version = older
		applied(t, h, c, 1)
		if got := read(t, c.Path+"/.env"); got != "old\n" {
			t.Errorf("got %q", got)
		}
	})
}
