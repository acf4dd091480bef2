package plans

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func TestMain(m *testing.M) { testenv.Main(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

const original = `
- hosts: all
  gather_facts: false
  tasks:
    - file: {path: DIR/etc, state: directory, mode: "0750"}
    - copy: {dest: DIR/etc/app.conf, content: "port 80\n", mode: "0600"}
      notify: reindex
    - file: {path: DIR/etc/app.conf, mode: "0640"}
    - copy: {dest: DIR/kept, content: "kept\n", mode: "0664"}
    - file: {path: DIR/current, src: etc, state: link, force: true, follow: false}
    - file: {path: DIR/old, state: absent}
    - command: {cmd: 'echo "a b"', chdir: /}
  handlers:
    - {name: reindex, shell: ls | wc -l}
`

// port is the playbook above as typed tasks.
type port struct {
	tasks   []tasks.Task
	handler sh.Script
}

func (r port) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		for i, task := range r.tasks {
			if step := h.Task(task); i == 0 && r.handler != "" {
				step.Notify(h.Handler("reindex", command.Action{Script: r.handler}))
			}
		}
		return nil
	}))
}

// brief returns the findings as text.
func brief(all []Finding, dir string) string {
	var lines []string
	for _, f := range all {
		lines = append(lines, strings.ReplaceAll(fmt.Sprintf("%s %s [%s] %s / %s", f.Kind, f.Name, f.Attribute, f.Sides[0].Value, f.Sides[1].Value), dir, ""))
	}
	return strings.Join(lines, "\n")
}

func TestModulesAgainstTypedTasks(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	must(t, os.WriteFile(dir+"/site.yml", []byte(strings.ReplaceAll(original, "DIR", dir)), 0o644))
	must(t, os.WriteFile(dir+"/kept", []byte("kept\n"), 0o644))
	must(t, os.WriteFile(dir+"/old", nil, 0o644))
	first, conf := checkedRecipe(t, playbook.Playbook{Files: []string{dir + "/site.yml"}}), dir+"/etc/app.conf"
	for name, c := range map[string]struct {
		edit func(*port)
		want []string // starts of the differences
	}{
		"same":    {func(*port) {}, nil},
		"mode":    {func(p *port) { p.tasks[1] = file.Content{Path: conf, Body: "port 80\n"} }, []string{"path /etc/app.conf [mode] 640 / 644"}},
		"content": {func(p *port) { p.tasks[1] = file.Content{Path: conf, Body: "port 81\n", Mode: 0o640} }, []string{"path /etc/app.conf [content]"}},
		"target":  {func(p *port) { p.tasks[3] = file.Link{Path: dir + "/current", Target: "var"} }, []string{"path /current [type] link to etc / link to var"}},
		"missing": {func(p *port) { p.tasks = slices.Delete(p.tasks, 4, 5) }, []string{"path /old [] absent / "}},
		"extra":   {func(p *port) { p.tasks = append(p.tasks, file.Directory{Path: dir + "/new"}) }, []string{"path /new []  / directory, mode 755"}},
		"handler": {func(p *port) { p.handler = "" }, []string{"command ls | wc -l [] run", "handler reindex [] run / "}},
		"quoting": {func(p *port) { p.handler = "ls '|' wc -l" }, []string{"command ls '|' wc -l []  / run", "command ls | wc -l [] run"}},
		"place":   {func(p *port) { p.tasks[5] = command.Run{Name: "say", Script: "echo 'a b'"} }, []string{"command echo 'a b' [change] run in /"}},
	} {
		t.Run(name, func(t *testing.T) {
			p := port{handler: "ls | wc -l", tasks: []tasks.Task{
				file.Directory{Path: dir + "/etc", Mode: 0o750},
				file.Content{Path: conf, Body: "port 80\n", Mode: 0o640},
				file.Content{Path: dir + "/kept", Body: "kept\n", Mode: 0o664},
				file.Link{Path: dir + "/current", Target: "etc"},
				file.Absent{Path: dir + "/old"},
				command.Run{Name: "say", Script: sh.Cmd("echo", "a b"), Directory: "/"},
			}}
			c.edit(&p)
			r := Compare(first, checkedRecipe(t, p), "web")
			found := func(f Finding, want string) bool { return strings.HasPrefix(brief([]Finding{f}, dir), want) }
			if !slices.EqualFunc(r.Differences, c.want, found) || len(r.Unknown) > 0 || c.want == nil && len(r.Same) != 8 {
				t.Errorf("same:\n%s\ndifferent:\n%s\nunknown:\n%s\nwant different: %q", brief(r.Same, dir), brief(r.Differences, dir), brief(r.Unknown, dir), c.want)
			}
		})
	}
}

// checked returns the check of a play with some tasks, in a directory that has two scripts.
func checked(t *testing.T, dir, list string) *Check {
	for name, text := range map[string]string{"one.sh": "echo 1\n", "two.sh": "echo 2\n", "site.yml": "- {hosts: all, gather_facts: false, tasks: [" + list + "]}"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755))
	}
	return checkedRecipe(t, playbook.Playbook{Files: []string{dir + "/site.yml"}})
}

func checkedRecipe(t *testing.T, r recipes.Recipe) *Check {
	inv, err := inventory.New(inventory.Host{Name: "web", Connection: inventory.Connection{Kind: inventory.Local, State: t.TempDir()}})
	must(t, err)
	c := new(Check)
	_, err = runner.New(inv, runner.Options{Reporter: c}).Check(program.WithBuild(t.Context(), func(b *program.Build) { b.OnPlanned = c.Add }), r)
	must(t, err)
	return c
}

func TestCommandsDifferInMoreThanTheirText(t *testing.T) {
	dir := t.TempDir()
	const withEnvironment = "{command: cat, environment: {B: hunter2, A: x}}"
	for _, c := range []struct {
		original string
		port     tasks.Task
		want     string
	}{
		{withEnvironment, command.Exec{Line: "cat", Environment: map[string]string{"A": "x", "B": "hunter2"}}, ""},
		{withEnvironment, command.Exec{Line: "cat", Environment: map[string]string{"A": "x"}}, "command cat [environment] (not shown) / (not shown)"},
		{withEnvironment, command.Exec{Line: "cat"}, "command cat [environment] (not shown) / "},
		{"{command: {cmd: cat, stdin: hunter2}}", command.Run{Name: "cat", Script: "cat", Input: sh.NewSecret("hunter2\n")}, ""},
		{"{command: {cmd: cat, stdin: hunter2}}", command.Exec{Line: "cat"}, "command cat [input] (not shown) / "},
		{"{shell: {cmd: cat, executable: /bin/bash}}", command.Exec{Line: "cat", Shell: "/bin/bash"}, ""},
		{"{shell: {cmd: cat, executable: /bin/bash}}", command.Exec{Line: "cat", Shell: "/bin/sh"}, "command cat [change] run"},
	} {
		r := Compare(checked(t, dir, c.original), checkedRecipe(t, port{tasks: []tasks.Task{c.port}}), "web")
		if got := brief(r.Differences, dir); !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") || len(r.Same)+len(r.Differences) != 1 {
			t.Errorf("%s and %v: got %q, want %q; %+v", c.original, c.port, got, c.want, r)
		}
	}
	if r := Compare(checked(t, dir, "script: one.sh"), checked(t, dir, "script: two.sh"), "web"); len(r.Differences) != 1 {
		t.Errorf("two scripts: %+v", r)
	}
}

func TestNoLogHidesTheNameOfWhatATaskChanges(t *testing.T) {
	dir := t.TempDir()
	r := Compare(checked(t, dir, "{file: {path: "+dir+"/hunter2, state: directory}, no_log: true}"), new(Check), "web")
	if got := brief(r.Differences, dir); got != "path (not shown) [] (not shown) / " {
		t.Errorf("got %q", got)
	}
}

// One line may stand for several tasks, as in a loop.
func TestTaskThatWaitsIsListedThoughItsLineHasAPlan(t *testing.T) {
	var first, second Check
	for _, c := range []*Check{&first, &second} {
		c.Add(program.Planned{Step: &program.Step{Title: "run"}, Task: command.Exec{Line: "true"}})
	}
	first.Report(report.Event{Kind: report.Task, Task: "run", Result: report.Waiting})
	if r := Compare(&first, &second, ""); len(r.Same) != 1 || len(r.Unknown) != 1 {
		t.Errorf("got %+v", r)
	}
}

// A module may report no change where a typed action always does, as for daemon_reload.
func TestHandlerWithoutChangeStillRuns(t *testing.T) {
	var first, second Check
	first.Report(report.Event{Kind: report.Task, Type: report.TypeHandler, Task: "app : reload", Result: report.OK, Playbook: true})
	second.Report(report.Event{Kind: report.Task, Type: report.TypeHandler, Task: "handler reload", Result: report.Planned})
	if r := Compare(&first, &second, ""); len(r.Same) != 1 || len(r.Differences)+len(r.Unknown) > 0 {
		t.Errorf("got %+v", r)
	}
}

// namedLikeReload is not a reload, whatever its title says.
type namedLikeReload struct{ tasks.Task }

func (namedLikeReload) String() string { return service.DaemonReload{}.String() }

func TestReloadOfSystemdIsKnownByItsType(t *testing.T) {
	withTask := func(task tasks.Task) *Check {
		c := new(Check)
		c.Add(program.Planned{Host: "web", Step: &program.Step{}, Task: task, Steps: []tasks.Step{{Op: tasks.Run, Field: "reload", Want: "done"}}})
		return c
	}
	for name, c := range map[string]struct {
		check *Check
		want  int
	}{
		"module":     {checked(t, t.TempDir(), "systemd: {daemon_reload: true}"), 0},
		"typed":      {withTask(service.DaemonReload{}), 0},
		"reexec":     {checked(t, t.TempDir(), "systemd: {daemon_reexec: true}"), 1},
		"same title": {withTask(namedLikeReload{}), 1},
	} {
		r := Compare(c.check, new(Check), "web")
		if got := len(r.Differences) + len(r.Unknown); got != c.want {
			t.Errorf("%s: want %d findings, got %+v", name, c.want, r)
		}
	}
}

// The tasks of two dialects, for changes that a test cannot make on its own machine.
type (
	module struct{ tasks.Task }
	typed  struct{ tasks.Task }
)

func (module) String() string { return "module" }
func (typed) String() string  { return "typed" }

func TestSteps(t *testing.T) {
	planned := func(task tasks.Task, kind effect.Kind, field, was, want string, do sh.Script) program.Planned {
		return program.Planned{
			Step: &program.Step{Title: task.String()}, Task: task, Alters: kind.Of("app"), Steps: []tasks.Step{{Field: field, Was: was, Want: want, Do: do}},
		}
	}
	install := func(task tasks.Task, want string, do sh.Script) program.Planned {
		return planned(task, effect.Package, "packages", "app not-installed", "app "+want, do)
	}
	handler := func(a tasks.Action) program.Planned {
		return program.Planned{Step: &program.Step{Title: "handler", Marker: &program.Marker{Action: a}}, Steps: []tasks.Step{{Op: tasks.Run}}}
	}
	waiting := install(typed{}, "installed", "")
	waiting.Waiting = true
	restarted, password := planned(module{}, effect.Unit, "state", "running", "restarted", ""), planned(typed{}, effect.User, "password", "none", sh.Masked, "")
	for name, c := range map[string]struct {
		first, second program.Planned
		want          [3]int // same, different, unknown
	}{
		"today's version": {install(module{}, "1.2", "install app"), install(typed{}, "installed", ""), [3]int{1, 0, 0}},
		"pinned version":  {install(module{}, "1.2", "install app=1.2"), install(typed{}, "installed", ""), [3]int{0, 1, 0}},
		"recommends":      {install(module{}, "1.2", "--install-recommends"), install(typed{}, "installed", "--no-install-recommends"), [3]int{0, 1, 0}},
		"host's default":  {install(module{}, "1.2", ""), install(typed{}, "installed", "--no-install-recommends"), [3]int{0, 0, 1}},
		"waiting":         {install(module{}, "1.2", ""), waiting, [3]int{0, 0, 1}},
		"started":         {planned(module{}, effect.Unit, "state", "dead", "started", ""), planned(typed{}, effect.Unit, "state", "inactive", "active", ""), [3]int{1, 0, 0}},
		"restart":         {restarted, handler(systemd.Restart("app.service")), [3]int{1, 0, 0}},
		"reload":          {restarted, handler(systemd.Reload("app")), [3]int{0, 1, 0}},
		"secret":          {password, password, [3]int{0, 0, 1}},
		"other terms":     {planned(module{}, "zone", "zone", "UTC", "CET", ""), planned(typed{}, "zone", "name", "UTC", "CET", ""), [3]int{0, 0, 2}},
		"same terms":      {planned(module{}, "zone", "zone", "UTC", "CET", ""), planned(module{}, "zone", "zone", "UTC", "EET", ""), [3]int{0, 1, 0}},
	} {
		var first, second Check
		first.Add(c.first)
		second.Add(c.second)
		if r := Compare(&first, &second, ""); [3]int{len(r.Same), len(r.Differences), len(r.Unknown)} != c.want {
			t.Errorf("%s: want the counts %v, got %+v", name, c.want, r)
		}
	}
}
