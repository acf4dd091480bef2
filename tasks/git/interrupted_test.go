package git_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// releases commits two versions, which differ in every way, and returns them. The files that have a filter are
// where [interrupt] can stop git.
func releases(t *testing.T, h *taskstest.Host) (older, newer string) {
	t.Helper()
	origin := h.Root + "/it's origin"
	version := func(script sh.Script) string {
		in(t, h, origin, script)
		run(t, origin, "add", "-A")
		run(t, origin, "commit", "-qm", "release")
		return run(t, origin, "rev-parse", "HEAD")
	}
	older = version(`echo '*.stop filter=stop' >.gitattributes && mkdir c-was-dir && ln -s f d-link &&
for f in 0.stop 'a "é"' b-gone c-was-dir/f e-was-file m.stop same y z.stop; do echo old >"$f"; done`)
	newer = version(`rm -r b-gone c-was-dir e-was-file d-link && mkdir e-was-file && ln -s same d-link &&
for f in 0.stop 'a "é"' 'b new' c-was-dir e-was-file/f m.stop x-new y z.stop; do echo new >"$f"; done &&
chmod +x y && head -c 5000 /dev/zero >m.stop`)
	return older, newer
}

// interrupt applies the task, and has git killed when it is about to write a file.
func interrupt(t *testing.T, h *taskstest.Host, c git.Checkout, at string) {
	t.Helper()
	filter := fmt.Sprintf(`[ %%f != %s ] || { kill $PPID; exit 1; }; cat`, at)
	change, err := h.Plan(c)
	if err != nil {
		t.Fatal(err)
	}
	config := "export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=filter.stop.smudge GIT_CONFIG_VALUE_0=" + sh.Word(filter) + "\n"
	if h.Run(config+change.Script()).Status == 0 {
		t.Fatal("git has finished")
	}
}

func wantCommit(t *testing.T, c git.Checkout, commit, status string) {
	t.Helper()
	head, got := run(t, c.Path, "rev-parse", "HEAD"), run(t, c.Path, "status", "--porcelain")
	if head != commit || got != status {
		t.Errorf("at %s with %q, want %s with %q", head, got, commit, status)
	}
}

func TestInterruptedUpdate(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		older, newer := releases(t, h)
		for _, at := range []string{"0.stop", "m.stop", "z.stop"} {
			for _, next := range []string{older, newer} {
				c.Version = older
				h.Apply(c)
				put(t, c.Path+"/mine", "")
				c.Version = newer
				interrupt(t, h, c, at)
				c.Version = next
				applied(t, h, c, 1)
				wantCommit(t, c, next, "?? mine")
			}
		}
	})
}

func TestInterruptedTwice(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		older, newer := releases(t, h)
		c.Version = older
		applied(t, h, c, 1)
		c.Version = newer
		interrupt(t, h, c, "z.stop")
		interrupt(t, h, c, "m.stop") // on the way back
		applied(t, h, c, 1)
		wantCommit(t, c, newer, "")
	})
}

func TestInterruptedWrite(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		older, newer := releases(t, h)
		c.Version = older
		applied(t, h, c, 1)
		c.Version = newer
		interrupt(t, h, c, "m.stop")
		put(t, c.Path+"/.git/hrun-checkout-1", older+" "+newer+"\n") // later releases must read this format
		put(t, c.Path+"/m.stop", strings.Repeat("\x00", 4096))
		put(t, c.Path+"/x-new", "")
		applied(t, h, c, 1)
		wantCommit(t, c, newer, "")
	})
}

func TestEditsAfterAnInterruptionAreNotLost(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		older, newer := releases(t, h)
		c.Version = older
		applied(t, h, c, 1)
		c.Version = newer
		interrupt(t, h, c, "m.stop")
		for name, body := range map[string]string{"0.stop": "mine", "b new": "mine", "same": "", "y": "ol"} {
			put(t, c.Path+"/"+name, body)
		}
		_, err := h.Plan(c)
		dirty, is := errors.AsType[*git.DirtyError](err)
		if !is || !slices.Equal(dirty.Files, []string{"M 0.stop", "M same", "M y"}) {
			t.Errorf("got %v", err)
		}

		c.Force = true
		_, r := h.Apply(c)
		if r.Status == 0 || read(t, c.Path+"/b new") != "mine" {
			t.Errorf("an untracked file is overwritten: %+v", r)
		}
		err = os.Remove(c.Path + "/b new")
		if err != nil {
			t.Fatal(err)
		}
		applied(t, h, c, 1)
		wantCommit(t, c, newer, "")
	})
}

func TestInterruptedCloneInPlace(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		_, newer := releases(t, h)
		run(t, h.Root, "init", "-q", c.Path)
		interrupt(t, h, c, "m.stop")
		applied(t, h, c, 1)
		wantCommit(t, c, newer, "")
	})
}

func TestRefusedCheckoutIsNoInterruption(t *testing.T) {
	for name, prepare := range map[string]sh.Script{
		"untracked": `echo mine >y`,
		"ignored":   `echo mine >y && echo y >.git/info/exclude`,
		"staged":    `echo mine >y && echo y >.git/info/exclude && git add .`,
		"locked":    `: >.git/index.lock && : >y`,
	} {
		t.Run(name, func(t *testing.T) {
			each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
				releases(t, h)
				run(t, h.Root, "init", "-q", c.Path)
				put(t, c.Path+"/f", "1") // as in the commit
				h.Run(sh.Cmd("cd", c.Path) + " && " + prepare)
				for range 2 {
					_, r := h.Apply(c)
					if r.Status == 0 || read(t, c.Path+"/f") != "1" {
						t.Errorf("got %+v", r)
					}
					h.Run(sh.Cmd("rm", "-f", c.Path+"/.git/index.lock"))
				}
			})
		})
	}
}

func TestWhatStandsInTheWayOfGoingBack(t *testing.T) {
	for want, edit := range map[string]sh.Script{
		"in the way of tracked ones: e-was-file/db;": `echo db >.git/info/exclude && echo mine >e-was-file/db`,
		"would be lost: M same;":                     `echo mine >same && git add same && echo old >same`,
	} {
		each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
			older, newer := releases(t, h)
			c.Version = older
			applied(t, h, c, 1)
			c.Version = newer
			interrupt(t, h, c, "m.stop")
			h.Run(sh.Cmd("cd", c.Path) + " && " + edit)
			_, err := h.Plan(c)
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		})
	}
}

func TestFailedUpdate(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		applied(t, h, c, 1)
		_, newer := releases(t, h) // it only adds files
		change, _ := h.Plan(c)
		const outage = `export GIT_CONFIG_COUNT=3
export GIT_CONFIG_KEY_0=filter.stop.smudge GIT_CONFIG_VALUE_0='[ %f != m.stop ] && cat'
export GIT_CONFIG_KEY_1=filter.stop.required GIT_CONFIG_VALUE_1=true
export GIT_CONFIG_KEY_2=filter.stop.clean GIT_CONFIG_VALUE_2=cat
`
		r := h.Run(outage + change.Script())
		if r.Status == 0 || read(t, c.Path+"/0.stop") != "new\n" {
			t.Fatalf("git has not stopped halfway: %+v", r)
		}
		h.Shell.Env = append(h.Shell.Env, "TMPDIR="+h.Root+"/missing")
		applied(t, h, c, 1)
		wantCommit(t, c, newer, "")
	})
}

func TestMarkerOfAnotherCommitIsIgnored(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, second string) {
		older, newer := releases(t, h)
		applied(t, h, c, 1)
		c.Version = second
		applied(t, h, c, 1)
		put(t, c.Path+"/.git/hrun-checkout-1", older+" "+newer+"\n")
		put(t, c.Path+"/x-new", "new\n")
		applied(t, h, c, 1)
		wantCommit(t, c, second, "?? x-new")
	})
}

func TestRepairByHandEndsAnInterruption(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host, c git.Checkout, _, _ string) {
		older, newer := releases(t, h)
		c.Version = older
		applied(t, h, c, 1)
		c.Version = newer
		interrupt(t, h, c, "m.stop")
		run(t, c.Path, "reset", "-q", "--hard")
		run(t, c.Path, "clean", "-qdf")
		c.Version = older
		applied(t, h, c, 1)
		put(t, c.Path+"/y", "")
		_, err := h.Plan(c)
		if _, dirty := errors.AsType[*git.DirtyError](err); !dirty {
			t.Errorf("got %v", err)
		}
	})
}
