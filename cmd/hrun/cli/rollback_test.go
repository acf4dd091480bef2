package cli_test

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// badRelease switches to a release that is not healthy, and then back to Old. Only "good" is healthy.
type badRelease struct{ Dir, Old string }

func (r badRelease) Build(p *recipes.Play) error { return p.On("all", r) }

func (r badRelease) On(h *recipes.Host) error {
	restart := h.Handler("restart", command.Action{Script: sh.Cmd("cp", r.Dir+"/current", r.Dir+"/running")})
	switchTo := func(release string) recipes.RoleFunc {
		return func(h *recipes.Host) error {
			h.Task(file.Content{Path: r.Dir + "/current", Body: release}).Notify(restart)
			h.Flush()
			h.Task(wait.Until{Name: "it answers", Holds: sh.Cmd("grep", "good", r.Dir+"/running") + " || exit 127", Within: time.Minute}) // 127 ends the wait
			return nil
		}
	}
	h.RollingUpdate(&recipes.Rolling{Name: "release"})
	h.Try(switchTo("bad")).Rollback(switchTo(r.Old))
	return nil
}

func TestEveryOutputTellsOfARollback(t *testing.T) {
	t.Parallel()
	for old, want := range map[string]struct{ words, json string }{
		"good":   {"web1: rolled back, and healthy again.", `"rollback":"healthy"`},
		"broken": {"web1: the rollback failed too.", `"rollback":"failed"`},
	} {
		dir := t.TempDir()
		env := map[string]string{"HOME": dir, "XDG_STATE_HOME": dir}
		run := func(status int, args ...string) string {
			var out bytes.Buffer
			p := cli.Program{
				Recipes: []cli.Recipe{cli.Of("release", "", badRelease{})},
				Args:    args, Stdout: &out, Stderr: &out, Getenv: func(name string) string { return env[name] },
			}
			if got := p.Run(t.Context()); got != status {
				t.Fatalf("%q: exit status %d:\n%s", args, got, &out)
			}
			return out.String()
		}
		apply := func(flag string) string {
			return run(2, "apply", "release", "-i", "web1,web2,", "-c", "local", flag,
				"-e", "release.dir="+dir, "-e", "release.old="+old, "-e", "hrun_state="+dir+"/state")
		}
		terminal := apply("--report=" + dir + "/report.html")
		page, err := os.ReadFile(dir + "/report.html")
		if err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string]string{"terminal": terminal, "report": string(page), "log": run(0, "log", "last"), "JUnit": apply("-ojunit")} {
			if !strings.Contains(text, want.words) || old != "good" && strings.Contains(text, "rolled back") {
				t.Errorf("%s: want only %q in:\n%s", name, want.words, text)
			}
		}
		if old == "good" && !strings.Contains(terminal, "1 host failed, 1 host rolled back") {
			t.Errorf("the verdict lacks the rollback:\n%s", terminal)
		}
		if text := apply("-ojson"); strings.Count(text, want.json) != 1 {
			t.Errorf("want %s once in:\n%s", want.json, text)
		}
	}
}
