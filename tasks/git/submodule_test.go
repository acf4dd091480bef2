package git_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// libraryUpdate checks out a version with the submodule lib, which has the submodules gone and kept. It returns
// the task for the next version, in which a script has changed lib, and the first version.
func libraryUpdate(t *testing.T, kind string, update sh.Script) (h *taskstest.Host, c git.Checkout, older string) {
	t.Helper()
	h, c = scratchOf(t, kind)
	lib := h.Root + "/lib"
	run(t, h.Root, "init", "-q", "inner")
	commit(t, h.Root+"/inner", "code", "theirs")
	run(t, h.Root, "init", "-q", "lib")
	in(t, h, lib, `git submodule -q add "$ROOT/inner" gone && git submodule -q add "$ROOT/inner" kept &&
echo '*.halt filter=stop' >.gitattributes && echo old | tee a b-gone m.halt same >z && git add .`)
	run(t, lib, "commit", "-qm", "older")
	c.Submodules = true
	older = release(t, h, `git submodule -q add "$ROOT/lib" lib`)
	c.Version = older
	applied(t, h, c, 1)
	in(t, h, lib, update+" && rm b-gone && echo new | tee a b-new m.halt >z && git add .")
	run(t, lib, "commit", "-qm", "newer")
	c.Version = release(t, h, "git submodule -q update --remote")
	return h, c, older
}

// finishes applies the task, which must leave nothing to do and nothing untracked.
func finishes(t *testing.T, h *taskstest.Host, c git.Checkout) {
	t.Helper()
	err := attempt(h, c)
	if err != nil {
		t.Fatal(err)
	}
	applied(t, h, c, 0)
	wantCommit(t, c, c.Version, "")
}

func TestInterruptedInASubmodule(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		h, c, older := libraryUpdate(t, kind, ":")
		back := c
		back.Version = older
		forced := c
		forced.Force = true
		for _, next := range []git.Checkout{back, c, forced} {
			finishes(t, h, back)
			interrupt(t, h, c, "m.halt")
			finishes(t, h, next)
		}
	})
}

func TestEditsInAnInterruptedSubmoduleAreNotLost(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		for _, update := range []sh.Script{"git rm -q gone", "git mv gone moved"} {
			h, c, _ := libraryUpdate(t, kind, update)
			interrupt(t, h, c, "m.halt")
			for _, name := range []string{"lib/a", "lib/same", "lib/kept/code"} {
				was := read(t, c.Path+"/"+name)
				put(t, c.Path+"/"+name, "mine")
				err := attempt(h, c)
				if !strings.Contains(fmt.Sprint(err), "M "+name) || read(t, c.Path+"/"+name) != "mine" {
					t.Errorf("%s after %s: got %v", name, update, err)
				}
				put(t, c.Path+"/"+name, was)
			}
			finishes(t, h, c)
		}
	})
}

func TestInterruptedSubmoduleIsRemoved(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		h, c, _ := libraryUpdate(t, kind, ":")
		interrupt(t, h, c, "m.halt")
		c.Version = release(t, h, "git rm -qf lib")
		finishes(t, h, c)
	})
}

func TestForceFinishesTheFirstCheckoutOfASubmodule(t *testing.T) {
	eachKind(t, func(t *testing.T, kind string) {
		h, c := scratchOf(t, kind)
		lib := h.Root + "/lib"
		run(t, h.Root, "init", "-q", "lib")
		in(t, h, lib, `echo '*.halt filter=stop' >.gitattributes && echo old | tee a b-gone m.halt >z && git add .`)
		run(t, lib, "commit", "-qm", "pinned")
		c.Submodules = true
		c.Version = release(t, h, ":")
		applied(t, h, c, 1)
		c.Version = release(t, h, `git submodule -q add "$ROOT/lib" lib`)
		run(t, lib, "rm", "-q", "b-gone")
		run(t, lib, "commit", "-qm", "default branch")
		interrupt(t, h, c, "m.halt")
		c.Force = true
		finishes(t, h, c)
	})
}

func TestForceFinishesTheRemovalOfASubmodule(t *testing.T) {
	h, c, _ := libraryUpdate(t, "dash", "git rm -q gone")
	in(t, h, c.Path, `git fetch -q && git checkout -q `+sh.Word(c.Version)+` &&
cd lib/gone && git read-tree -u --reset "$(git hash-object -t tree /dev/null)"`)
	c.Force = true
	finishes(t, h, c)
}
