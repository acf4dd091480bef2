package pin

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// checkout is a project, and the guard of a plan that was made from it.
type checkout struct {
	*Guard
	t        *testing.T
	dir      string
	warnings []string
}

// newCheckout has git track all but .env, draft, src/draft and the ignored src/app.o, if it uses git.
// The scripts add files before it does.
func newCheckout(t *testing.T, usesGit bool, scripts ...string) *checkout {
	c := &checkout{t: t, dir: t.TempDir()}
	c.run(`mkdir src out; for f in Makefile .htaccess src/kept.log src/app src/app.o out/.gitkeep; do echo old >$f; done; echo '*.o' >.gitignore`)
	c.run(strings.Join(scripts, "\n"))
	if usesGit {
		c.run("git init -q --template= . && git add .")
	}
	c.run("echo old >.env; echo old >draft; echo old >src/draft")
	in := &Inputs{Extent: Extent{Roots: []string{c.dir}, Tops: []string{c.dir}, IsClutter: func(string) bool { return false }}}
	snapshot, err := DecodeSnapshot(in.Snapshot(true, func(_, _ string) bool { return false }).Encode())
	if err != nil {
		t.Fatal(err)
	}
	c.Guard = &Guard{
		Snapshot:  snapshot,
		Surprised: func(s Surprise) error { return errors.New(s.Input + " " + s.How) },
		Warn:      func(text string) { c.warnings = append(c.warnings, text) },
	}
	c.Compared(in, nil)
	return c
}

func (c *checkout) run(script string) {
	c.t.Helper()
	cmd := exec.CommandContext(c.t.Context(), "sh", "-ec", script)
	cmd.Dir = c.dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(pair string) bool { return strings.HasPrefix(pair, "GIT_") })
	out, err := cmd.CombinedOutput()
	if err != nil {
		c.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func (c *checkout) runsMake() LocalWork { return LocalWork{Programs: []Program{{"make", c.dir}}} }

func (c *checkout) outcome(w LocalWork) string {
	c.warnings, c.warned, c.refusals = nil, nil, nil
	err := c.Local(Reader{}, w)
	switch {
	case err != nil:
		return "refused"
	case c.warnings != nil:
		return "warned"
	}
	return "passed"
}

func TestFilesOfTheProjectAndOfTheJob(t *testing.T) {
	const plan, add = `echo '{"hrun_plan": 7}' >`, "; [ ! -d .git ] || git add new"
	for edit, want := range map[string]string{ // for make and for "tar ." in git, and then for both without it
		"touch src/app":                   "passed passed passed passed",
		"echo new >src/app":               "refused refused refused refused",
		"echo new >Makefile":              "refused refused refused refused",
		"echo new >src/new":               "refused refused refused refused",
		"rm src/app":                      "refused refused refused refused",
		"echo new >.htaccess":             "refused refused warned refused",
		"echo new >.env":                  "warned refused warned refused",
		"rm -rf .git; echo >src/app.o":    "warned refused refused refused",
		"rm -rf Makefile .git":            "refused refused passed passed",
		"echo new >new" + add:             "refused refused warned refused",
		"echo new >new":                   "warned refused warned refused",
		"mkdir new; echo new >new/app":    "warned refused warned refused",
		"echo new >new.o":                 "warned warned warned refused",
		"mkdir .venv; echo new >.venv/x":  "passed warned passed warned",
		"echo new >src/kept.log":          "warned refused passed passed",
		"echo new >draft":                 "warned refused refused refused",
		"echo new >src/app.o":             "warned refused refused refused",
		"rm draft src/draft":              "passed refused refused refused",
		"echo new >.vault_pass":           "passed refused passed refused",
		plan + "out/p; echo new >out/txt": "warned refused warned refused",
		"mkdir new; " + plan + "new/p":    "warned warned warned warned",

		plan + "p; echo new >src/a.log; echo '<?xml?><testsuites>' >out/junit": "passed passed passed passed",
	} {
		var got []string
		for _, usesGit := range []bool{true, false} {
			c := newCheckout(t, usesGit)
			c.run(edit)
			got = append(got, c.outcome(c.runsMake()), c.outcome(LocalWork{Reads: []string{c.dir}}))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", edit, got, want)
		}
	}
}

func TestWorkThatReadsWhatIsNotPinnedWarns(t *testing.T) {
	for files, want := range map[string]string{ // as above
		"mkdir .config; echo old >.config/app":                              "passed passed passed warned",
		"mkdir .venv; echo old >.venv/x; echo .venv >>.gitignore":           "passed passed passed warned",
		fmt.Sprint("mkdir many; cd many; seq ", maxListed, "| xargs touch"): "warned warned warned warned",
	} {
		var got []string
		for _, usesGit := range []bool{true, false} {
			c := newCheckout(t, usesGit, files)
			got = append(got, c.outcome(c.runsMake()), c.outcome(LocalWork{Reads: []string{c.dir}}))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", files, got, want)
		}
	}
}

func TestWorkIsHeldOnlyToWhatItMayRead(t *testing.T) {
	c := newCheckout(t, true)
	c.run("echo new >src/app.o; echo new >Makefile")
	src := filepath.Join(c.dir, "src")
	isObject := func(path string, _ bool) bool { return filepath.Ext(path) == ".o" }
	for name, tt := range map[string]struct {
		work LocalWork
		want string
	}{
		"a program elsewhere":         {LocalWork{Programs: []Program{{"make", filepath.Dir(c.dir)}}}, "passed"},
		"a program in a subdirectory": {LocalWork{Programs: []Program{{"make", src}}}, "refused"},
		"a named, ignored file":       {LocalWork{Mentions: []string{src + "/app.o"}}, "refused"},
		"an excluded file":            {LocalWork{Partial: []Tree{{src, isObject}}}, "passed"},
	} {
		if got := c.outcome(tt.work); got != tt.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestFileThatTheRunMayReplaceIsComparedAtTheProgram(t *testing.T) {
	c := newCheckout(t, true)
	c.extent.Expected = c.runsMake()
	c.extent.Outputs = []string{filepath.Join(c.dir, "src/app")}
	c.run("echo new >src/app")
	err := c.AdmitExpected()
	if err != nil || c.outcome(c.runsMake()) != "refused" {
		t.Fatalf("it is not refused at the program; before the run: %v", err)
	}
	done := c.Writing()
	c.run("echo built >src/app")
	done()
	if got := c.outcome(c.runsMake()); got != "passed" {
		t.Errorf("the run's own work: %s", got)
	}
}

func TestPlanWithoutKeyWarnsOfProgramOnce(t *testing.T) {
	c := newCheckout(t, false)
	c.Snapshot = (&Inputs{Extent: c.extent}).Snapshot(false, nil)
	for _, want := range []string{"warned", "passed"} {
		if got := c.outcome(c.runsMake()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOnlyJobTokensMayDiffer(t *testing.T) {
	names := map[string]bool{"CI_JOB_TOKEN": true, "OWN": true, "CI_JOB_JWT": true, "CI_REPOSITORY_URL": false, "DEPLOY_TOKEN": false}
	for name := range names {
		t.Setenv(name, "first")
	}
	c := newCheckout(t, false)
	c.tokens = Applied{HasDigest: func(string) bool { return true }, PlainTokens: []string{"CI_JOB_JWT"}}.JobTokens([]string{"OWN"})
	for name, mayDiffer := range names {
		other := c.Env(Reader{Host: name}, name, "second", true)
		unset := c.Env(Reader{Host: name}, name, "", false)
		if (other == nil) != mayDiffer || unset == nil {
			t.Errorf("%s: with another value: %v; without one: %v", name, other, unset)
		}
	}
}
