package recipestest_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// restarting is a recipe whose last task notifies a handler.
type restarting []tasks.Task

func (r restarting) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		var last recipes.Step
		for _, t := range r {
			last = h.Task(t)
		}
		last.Notify(h.Handler("restart", command.Action{Script: "true"}))
		return nil
	}))
}

// edit is a recipe in the versions "1" and "2", and what the step from one to the other leads to.
type edit struct {
	want string // "restarts", "fails" or "nothing"
	of   func(version string) restarting
}

func becomes(want string, first tasks.Task, second ...tasks.Task) edit {
	return replaces(want, restarting{first}, second...)
}

func replaces(want string, first restarting, second ...tasks.Task) edit {
	return edit{want, func(version string) restarting { return map[string]restarting{"1": first, "2": second}[version] }}
}

func versioned(want string, of func(version string) tasks.Task) edit {
	return becomes(want, of("1"), of("2"))
}

// edits manage the path "app" in a directory, and take archives and a repository from another.
func edits(dir, sources string) map[string]edit {
	app := dir + "/app"
	content, link := file.Content{Path: app, Body: "a=1\n"}, file.Link{Path: app, Target: sources}
	entry := func(name, body string) file.Entry { return file.Entry{Name: name, Mode: 0o644, Body: body} }
	notRecursive := func(p file.Permissions) edit {
		p.Path = app
		all := p
		all.Recursive = true
		return replaces("nothing", restarting{file.Directory{Path: app, Mode: file.KeepMode}, all}, p)
	}
	return map[string]edit{
		"mode is not recursive now":          notRecursive(file.Permissions{Mode: 0o750}),
		"usual mode is not recursive now":    notRecursive(file.Permissions{Mode: 0o755}),
		"symbolic mode is not recursive now": notRecursive(file.Permissions{Symbolic: "u=rwX,go=rX"}),
		"private mode is not recursive now":  notRecursive(file.Permissions{Symbolic: "u=rwX,go="}),
		"shared mode is not recursive now":   notRecursive(file.Permissions{Symbolic: "g+w"}),
		"file to link":                       becomes("fails", content, link),
		"file to directory":                  becomes("fails", content, file.Directory{Path: app}),
		"file to link, in steps":             becomes("restarts", content, file.Absent{Path: app}, link),
		"file to link, after another change": becomes("fails", content, file.Content{Path: app + ".new"}, link),
		"file to link, after a script":       becomes("restarts", content, command.Run{Name: "clear", Script: sh.Cmd("rm", app)}, link),
		"default mode spelled out":           becomes("nothing", content, file.Content{Path: app, Body: content.Body, Mode: 0o644}),
		"directory is managed now":           becomes("restarts", file.Attributes{Path: dir, Mode: 0o750}, file.Directory{Path: dir, Mode: 0o700}),
		"link after a move": {"restarts", func(v string) restarting {
			return map[string]restarting{"1": {content, command.Run{Name: "move", Script: sh.Cmd("mv", app, app+".old")}}, "2": {link}}[v]
		}},
		"directory with the same Creates": becomes("nothing", command.Command{Name: "init", Script: sh.Cmd("touch", app), Creates: app},
			command.Command{Name: "init", Script: sh.Cmd("touch", app), Creates: app, Directory: dir}),
		"file removed":            becomes("restarts", content, file.Absent{Path: app}),
		"file is managed now":     becomes("restarts", file.Content{Path: app, Body: "old", IfAbsent: true}, content),
		"file is only seeded now": becomes("nothing", content, file.Content{Path: app, Body: "new", IfAbsent: true}),
		"line removed":            becomes("restarts", file.Line{Path: app, Line: "a=1", Create: true}, file.Line{Path: app, Line: "a=1", Absent: true}),
		"tree is purged now": becomes("restarts", file.Tree{Path: app, Entries: []file.Entry{entry("a", ""), entry("b", "")}},
			file.Tree{Path: app, Entries: []file.Entry{entry("a", "")}, Purge: true}),
		"tree without an entry": becomes("nothing", file.Tree{Path: app, Entries: []file.Entry{entry("a", ""), entry("b", "")}},
			file.Tree{Path: app, Entries: []file.Entry{entry("a", "")}}),
		"content in a tree": versioned("restarts", func(v string) tasks.Task { return file.Tree{Path: app, Entries: []file.Entry{entry("a", v)}} }),
		"another archive": versioned("restarts", func(v string) tasks.Task {
			return archive.Extracted{Source: sources + "/" + v + ".tar", Into: app}
		}),
		"new archive at one path": {"restarts", func(v string) restarting {
			return restarting{
				file.Upload{Path: app + ".tar", Source: recipes.Must(file.Local(sources + "/" + v + ".tar"))},
				archive.Extracted{Source: app + ".tar", Into: app},
			}
		}},
		"another tag": versioned("restarts", func(v string) tasks.Task { return git.Checkout{URL: "file://" + sources, Path: app, Version: "v" + v} }),
		"Creates": versioned("restarts", func(v string) tasks.Task {
			return command.Command{Name: "build", Script: sh.Cmd("touch", app+v), Creates: app + v}
		}),
		"only the script": versioned("nothing", func(v string) tasks.Task {
			return command.Command{Name: "build", Script: sh.Cmd("echo", v) + " >" + sh.Word(app), Creates: app}
		}),
		"environment of the script": versioned("nothing", func(v string) tasks.Task {
			return command.Command{Name: "build", Script: `echo "$MIRROR" >app`, Unless: "test -e app", Directory: dir, Environment: map[string]string{"MIRROR": v}}
		}),
		"environment of Unless": versioned("restarts", func(v string) tasks.Task {
			return command.Command{Name: "build", Script: `touch "app$V"`, Unless: `test -e "app$V"`, Directory: dir, Environment: map[string]string{"V": v}}
		}),
	}
}

func outcome(restarted, failed bool) string {
	switch {
	case failed:
		return "fails"
	case restarted:
		return "restarts"
	}
	return "nothing"
}

func TestSimulatedEditEndsLikeARealOne(t *testing.T) {
	testenv.NeedPrograms(t, "git", "tar")
	sources := t.TempDir()
	prepare := exec.CommandContext(t.Context(), "sh", "-ec", `git init -q
for v in 1 2; do
	echo $v >version; tar -cf $v.tar version; git add version
	git -c user.name=Ann -c user.email=ann@example.com -c commit.gpgsign=false commit -qm $v; git -c tag.gpgsign=false tag v$v
done`)
	prepare.Dir = sources
	out, err := prepare.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name := range edits("", "") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			e := edits(dir, sources)[name]
			inv := recipestest.Inventory(t, "web ansible_connection=local hrun_state="+string(sh.Word(dir+"/state")))
			_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), e.of("1"))
			if err != nil {
				t.Fatal(err)
			}
			result, err := runner.New(inv, runner.Options{}).Apply(t.Context(), e.of("2"))
			if got := outcome(result.Hosts["web"].Changed > 0, err != nil); got != e.want {
				t.Errorf("a run: got %s, want %s; error: %v", got, e.want, err)
			}

			world := recipestest.SimulateAfter(t, recipestest.Build(t, inv, e.of("1")), recipestest.Build(t, inv, e.of("2")))
			story := world.Apply()
			if got := outcome(strings.Contains(story, "handler restart"), strings.Contains(story, ", failed")); got != e.want {
				t.Errorf("want %s, but the simulation is:\n%s", e.want, story)
			}
			result, err = runner.New(inv, runner.Options{}).Apply(t.Context(), e.of("2"))
			want := outcome(result.Hosts["web"].Changed > 0, err != nil)
			story = world.Apply()
			if got := outcome(story != "", strings.Contains(story, ", failed")); got != want {
				t.Errorf("the next run: want %s, but the simulation is:\n%s", want, story)
			}
		})
	}
}
