package planinput

import (
	"errors"
	"fmt"
	"os"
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
	c.plan(Extent{Local: []string{c.dir}})
	return c
}

// plan makes a new plan, whose check has found the local work of an extent.
func (c *checkout) plan(e Extent) {
	e.Roots = []string{c.dir}
	e.Tops = e.Roots
	e.IsClutter = func(name string) bool { return strings.HasSuffix(name, "~") }
	in := &Inputs{Extent: e}
	snapshot, err := DecodeSnapshot(in.Snapshot(true, func(_, _ string) bool { return false }).Encode())
	if err != nil {
		c.t.Fatal(err)
	}
	c.Guard = &Guard{
		Snapshot:  snapshot,
		Surprised: func(s Surprise) error { return errors.New(s.Input + " " + s.How) },
		Warn:      func(text string) { c.warnings = append(c.warnings, text) },
	}
	c.Compared(in, nil)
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
		"date >src/kept.log" + earlier:    "warned refused warned refused",
		"echo new >draft":                 "warned refused refused refused",
		"echo new >src/app.o":             "warned refused refused refused",
		"rm draft src/draft":              "passed refused refused refused",
		"echo new >.vault_pass":           "passed refused passed refused",
		plan + "out/p; echo new >out/txt": "warned refused warned refused",
		"mkdir new; " + plan + "new/p":    "warned warned warned warned",

		plan + "p":                              "passed passed passed passed",
		"echo new >src/a.log":                   "passed warned passed warned",
		"echo new >src/app~":                    "passed warned passed warned",
		"echo '<?xml?><testsuites>' >out/junit": "passed warned passed warned",
		"mkdir .config; echo new >.config/app":  "passed refused passed refused",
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

// earlier dates the logs back, since on some systems only its age tells that a log is closed.
const earlier = "; find . -name '*.log' -exec touch -t 200101010000 {} +"

func TestUntrackedFileThatIsEditedAfterThePlan(t *testing.T) {
	for file, want := range map[string]string{ // for "tar ." before the edit, and then for make and for "tar ."
		".config/app":        "passed warned refused",
		".config/.deep/app":  "passed warned refused",
		".ignored.o/app":     "passed warned refused",
		"data.log":           "passed warned refused",
		"src/data.log":       "passed warned refused",
		".venv/x":            "warned passed warned",
		".pip-cache/x":       "warned passed warned",
		"src/node_modules/x": "warned passed warned",
		".git/x":             "passed passed passed",
	} {
		for _, usesGit := range []bool{true, false} {
			c := newCheckout(t, usesGit)
			c.run("mkdir -p " + filepath.Dir(file) + "; echo old >" + file + earlier)
			c.plan(c.extent)
			tar := LocalWork{Reads: []string{c.dir}}
			got := c.outcome(tar)
			c.run("echo new >>" + file + earlier)
			got += " " + c.outcome(c.runsMake()) + " " + c.outcome(tar)
			if got != want {
				t.Errorf("%s, with git %t: got %s, want %s", file, usesGit, got, want)
			}
		}
	}
}

func TestTrackedFileOfAToolCounts(t *testing.T) {
	c := newCheckout(t, true, "mkdir node_modules; echo old >node_modules/x")
	c.run("echo new >node_modules/x")
	if got := c.outcome(LocalWork{Reads: []string{c.dir}}); got != "refused" {
		t.Error(got)
	}
}

func TestTrackedFileCountsInTheHookOfAnotherRepository(t *testing.T) {
	other := newCheckout(t, true)
	c := newCheckout(t, true, "mkdir node_modules; echo old >node_modules/x")
	t.Setenv("GIT_DIR", filepath.Join(other.dir, ".git"))
	c.plan(c.extent)
	c.run("echo new >node_modules/x")
	got := c.outcome(LocalWork{Reads: []string{c.dir}})
	if got != "refused" {
		t.Error(got)
	}
}

func TestLogThatAJobHasOpenIsNotRefused(t *testing.T) {
	for _, job := range []string{"plan", "apply"} {
		c := newCheckout(t, true)
		c.run("echo old >out/job.log" + earlier)
		c.plan(c.extent)
		log, err := os.Create(filepath.Join(c.dir, "out/job.log"))
		if err != nil {
			t.Fatal(err)
		}
		c.run("echo started >>out/job.log")
		if job == "plan" {
			c.plan(c.extent)
			_ = log.Close()
			c.run("echo ended >>out/job.log" + earlier)
		}
		if got := c.outcome(c.runsMake()) + " " + c.outcome(LocalWork{Reads: []string{c.dir}}); got != "passed warned" {
			t.Errorf("the log of %s: %s", job, got)
		}
		_ = log.Close()
	}
}

func TestAnyLogMayBelongToTheJobOfAnEarlierBuild(t *testing.T) {
	c := newCheckout(t, false)
	c.Snapshot.OpenLogs = false
	c.run("echo new >src/kept.log" + earlier)
	if got := c.outcome(LocalWork{Reads: []string{c.dir}}); got != "warned" {
		t.Error(got)
	}
}

func TestFileInALargeProject(t *testing.T) {
	c := newCheckout(t, false, fmt.Sprint("mkdir many; cd many; seq ", maxListed, "| xargs touch"))
	cat := LocalWork{Reads: []string{c.dir + "/many/1"}}
	for name, tt := range map[string]struct {
		found Extent
		want  string // before an edit, and then for cat, "tar ." and make
	}{
		"its directory": {Extent{Local: []string{c.dir}}, "passed refused refused refused"},
		"no name":       {Extent{Unnamed: true}, "passed refused refused refused"},
		"no work":       {Extent{}, "warned warned warned warned"},
	} {
		c.plan(tt.found)
		got := []string{c.outcome(cat)}
		c.run("echo new >>many/1")
		got = append(got, c.outcome(cat), c.outcome(LocalWork{Reads: []string{c.dir}}), c.outcome(c.runsMake()))
		if strings.Join(got, " ") != tt.want {
			t.Errorf("the check finds %s: got %v, want %s", name, got, tt.want)
		}
	}
}

func TestRunVouchesOnlyForWhatItHasWritten(t *testing.T) {
	for file, want := range map[string]string{"old": "passed", "new": "warned"} {
		c := newCheckout(t, false, "mkdir venv; echo old >venv/old")
		done := c.Writing()
		c.run("echo built >venv/" + file)
		done()
		if got := c.outcome(LocalWork{Reads: []string{c.dir}}); got != want {
			t.Errorf("it writes the %s file: %s", file, got)
		}
	}
}

func TestFileOutsideTheProjectCountsOnlyIfItIsNearby(t *testing.T) {
	c := newCheckout(t, false)
	other := []string{newCheckout(t, false).dir}
	if got := c.outcome(LocalWork{Reads: other}) + " " + c.outcome(LocalWork{Reads: other, Nearby: other}); got != "passed warned" {
		t.Error(got)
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
		"an excluded file":            {LocalWork{Partial: []Tree{{Path: src, Excludes: isObject}}}, "passed"},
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
	c.extent.Local = nil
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

func TestUnknownRulesMayExcludeTheFilesOfAJob(t *testing.T) {
	for edit, want := range map[string]string{
		"echo new >job.log":             "warned",
		"echo new >.ci/id":              "warned",
		"mkdir .new; echo new >.new/id": "warned",
		"rm .ci/id":                     "passed",
		"echo new >.github/ci":          "refused",
		"echo new >src/kept.log":        "refused",
		"echo new >src/draft":           "refused",
		"echo new >.env":                "refused",
	} {
		c := newCheckout(t, true, "mkdir .github; echo old >.github/ci")
		c.run("mkdir .ci; echo old >.ci/id; echo old >job.log" + earlier)
		c.plan(c.extent)
		c.run(edit + earlier)
		if got := c.outcome(LocalWork{Partial: []Tree{{Path: c.dir, Filtered: true}}}); got != want {
			t.Errorf("%s: %s", edit, got)
		}
	}
}

func TestNewDirectoryWhoseFilesAreExcludedIsNotRefused(t *testing.T) {
	c := newCheckout(t, true)
	c.run("mkdir .ci; echo new >.ci/id")
	isID := func(path string, _ bool) bool { return filepath.Base(path) == "id" }
	if got := c.outcome(LocalWork{Partial: []Tree{{Path: c.dir, Excludes: isID}}}); got != "warned" {
		t.Error(got)
	}
}

func TestEditDoesNotHideUnreviewedContent(t *testing.T) {
	for file, want := range map[string]string{"venv/unpinned": "warned", "src/new": "warned", "src/app": "passed", "src/absent": "passed"} {
		c := newCheckout(t, false, "mkdir venv; echo old >venv/unpinned")
		c.run("echo new >src/new")
		named := []string{filepath.Join(c.dir, file)}
		c.outcome(LocalWork{Edits: named})
		done := c.Writing()
		c.run("echo more >>" + file)
		done()
		if got := c.outcome(LocalWork{Reads: named}); got != want {
			t.Errorf("%s: %s", file, got)
		}
	}
}

func TestLogOutsideTheProjectIsLeftAlone(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "daemon.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	if newCheckout(t, false).extent.inUse(log.Name()) {
		t.Error("it was tested for a writer")
	}
}
