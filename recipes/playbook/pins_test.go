package playbook_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// pinned makes a plan, and returns it as it is read from its file.
func (l *lab) pinned(rs ...recipes.Recipe) plan.Plan {
	l.Helper()
	job, err := l.client().Prepare(l.Context(), rs...)
	l.must(err)
	made, _, err := job.Plan(l.Context())
	path := filepath.Join(l.dir, "the.plan")
	l.must(err, made.Write(path))
	made, err = plan.Read(path)
	l.must(err)
	return made
}

// refuses expects that a plan is out of date because of these inputs.
func (l *lab) refuses(inputs string, made plan.Plan, rs ...recipes.Recipe) {
	l.Helper()
	err := l.applyPlan(made, rs...)
	stale, ok := errors.AsType[*plan.StaleError](err)
	if !ok || stale.Underway {
		l.Fatalf("the error is %v", err)
	}
	l.expect(strings.Join(stale.Inputs, "; "), inputs)
}

type scripted struct{ Script sh.Script }

func (r scripted) Do() sh.Script { return r.Script }
func (scripted) Paid() sh.Script { return "exit 1" }

func TestPlanPinsGoTasksThatItDoesNotShow(t *testing.T) {
	l := newLab(t, "a")
	l.write("a/version", "1")
	site := func(word string) recipe {
		return func(p *recipes.Play) error {
			return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
				h.Task(command.Run{Name: "upgrade", Script: "echo 2 >" + sh.Word(l.dir+"/a/version")})
				h.DoThen(file.Content{Path: l.dir + "/a/version", Body: "1"}, h.Handler("restart", scripted{"echo " + sh.Word(word) + " >" + sh.Word(l.dir+"/a/log")}))
				return nil
			}))
		}
	}
	made := l.pinned(site("reviewed"))
	l.refuses("the definition of handler restart has changed", made, site("edited"))
	l.must(l.applyPlan(made, site("reviewed")))
	l.expect(l.read("a/log"), "reviewed")
}

func TestPlanPinsTheVariablesOfGoTasksThatAreBuiltLater(t *testing.T) {
	l := newLab(t, "a")
	site := recipe(func(p *recipes.Play) error {
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			h.After(h.Task(command.Run{Name: "version", Script: "echo 2"}), func(h *recipes.Host, _ recipes.Result) error {
				return l.logs(h.Vars["word"].String())(h)
			})
			return nil
		}))
	})
	set := func(word string) {
		l.write("group_vars/all.yml", "word: "+word)
		l.load()
	}
	set("reviewed")
	made := l.pinned(site)
	set("edited")
	l.refuses("variable word has changed", made, site)
	set("reviewed")
	l.must(l.applyPlan(made, site))
	l.expect(l.read("a/log"), "reviewed")
}

func TestPlanLeavesOutPrivateFilesOfGoTasks(t *testing.T) {
	l := newLab(t, "a")
	l.must(os.Chmod(l.write("a/old", "hush-old\n"), 0o600), os.Chmod(l.write("a/lines", "hush-context\n"), 0o600))
	site := func(word string) recipe {
		return func(p *recipes.Play) error {
			return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
				h.Do(
					file.Content{Path: l.dir + "/a/new", Body: word, Mode: 0o600},
					file.Content{Path: l.dir + "/a/old", Body: "open\n"},
					file.Line{Path: l.dir + "/a/lines", Line: "hush-line"},
					file.Tree{Path: l.dir + "/a/tree", Entries: []file.Entry{{Name: "key", Body: "hush-tree", Mode: 0o600}, {Name: "readme", Body: "plain"}}},
				)
				return nil
			}))
		}
	}
	made := l.pinned(site("hush-new"))
	stored := l.read("the.plan")
	if strings.Contains(stored, `"digest"`) || !strings.Contains(stored, "plain") || regexp.MustCompile(`"(was|want)": "[^"]*hush`).MatchString(stored) {
		t.Errorf("the plan is %s", stored)
	}
	l.refuses("", made, site("hush-other"))
	l.must(l.applyPlan(made, site("hush-new")))
	l.expect(l.read("a/new"), "hush-new")
}
