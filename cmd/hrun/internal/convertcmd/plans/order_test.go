package plans

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// spelled returns the tasks that some words stand for.
func spelled(dir, words string) string {
	var list []string
	for word := range strings.FieldsSeq(words) {
		kind, name, _ := strings.Cut(word, ":")
		name, text, _ := strings.Cut(name, "=")
		list = append(list, strings.NewReplacer("NAME", name, "DIR", dir, "TEXT", text).Replace(map[string]string{
			"file":   `{copy: {dest: DIR/NAME, content: "TEXT"}}`,
			"run":    `{command: echo NAME, register: out}`,
			"secret": `{command: echo NAME, no_log: true}`,
			"blind":  `{name: NAME, copy: {dest: "DIR/{{ out.stdout }}", content: x}}`,
			"make":   `{command: touch DIR/NAME}`,
			"edit":   `{lineinfile: {path: DIR/NAME, line: x}}`, // waits after make
			"keep":   `{file: {path: DIR/one.sh, mode: "0755"}}`,
		}[kind]))
	}
	return strings.Join(list, ",\n")
}

func TestOrderAndTasksThatWait(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	for name, c := range map[string]struct {
		original, port, different string
		unknown, unmatched        int
	}{
		"same order": {"file:a run:x file:b", "file:a run:x file:b", "", 0, 0},
		"moved": {"file:a file:b file:c run:x", "run:x file:a file:b file:c",
			"command echo x [order] after path /a / before path /a", 0, 0},
		"files": {"file:a file:b", "file:b file:a", "path /a [order] before path /b / after path /b", 0, 0},
		"repeated command": {"run:x file:a run:x", "run:x run:x file:a",
			"command echo x [order] changed in steps, which other changes see / changed at once\npath /a [order] before command echo x / after command echo x", 0, 0},
		"unseen step": {"file:a=1 file:b file:a=2", "file:b file:a=2", "", 0, 0},
		"seen step": {"file:a=1 run:x file:a=2", "run:x file:a=2",
			"path /a [order] changed in steps, which other changes see / changed at once", 0, 0},
		"no_log": {"file:a secret:hunter2", "secret:hunter2 file:a",
			"path /a [order] before command (not shown) / after command (not shown)", 0, 0},

		"missing elsewhere":     {"file:a run:x blind:one", "run:x blind:two", "path /a [] file, content, mode", 2, 2},
		"missing in its place":  {"run:x file:a", "run:x blind:two", "", 2, 2},
		"missing namesake":      {"run:x blind:one blind:one", "run:x blind:one", "", 2, 1},
		"missing and waiting":   {"make:a edit:a", "make:a", "", 1, 1}, // the command names the file
		"waiting in both":       {"make:a edit:a", "make:a edit:a", "", 1, 0},
		"missing, now in sync":  {"run:x keep:", "run:x", "", 1, 1},
		"in sync in both":       {"run:x keep:", "run:x keep:", "", 0, 0},
		"in sync, and for sure": {"keep: run:x", "run:x", "", 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := Compare(checked(t, dir, spelled(dir, c.original)), checked(t, dir, spelled(dir, c.port)), "web")
			got := brief(r.Differences, dir)
			if !strings.HasPrefix(got, c.different) || len(r.Differences) != len(strings.FieldsFunc(c.different, func(c rune) bool { return c == '\n' })) ||
				len(r.Unknown) != c.unknown || r.Unmatched != c.unmatched {
				t.Errorf("different:\n%s\nunknown, of which %d are unmatched:\n%s", got, r.Unmatched, brief(r.Unknown, dir))
			}
		})
	}
}

// On a new host, most tasks wait for a package.
func TestTaskThatWaitsAndThatThePortLacks(t *testing.T) {
	task := func(alters []effect.Resource) program.Planned {
		return program.Planned{Step: &program.Step{Title: "task"}, Task: module{}, Alters: alters, Waiting: true}
	}
	conf, inSync := task(effect.Path.Of("/etc/app/conf")), task(effect.Path.Of("/etc/app/conf"))
	inSync.Waiting, inSync.InSync = false, true
	directory, tree := task(effect.Path.Of("/etc/app")), task(effect.Tree.Of("/etc/app"))
	for name, c := range map[string]struct {
		first, second []program.Planned
		handler       bool
		different     int
	}{
		"no task":       {first: []program.Planned{conf}, different: 1},
		"its directory": {first: []program.Planned{directory, conf}, second: []program.Planned{directory}, different: 1},
		"a whole tree":  {first: []program.Planned{tree, conf}, second: []program.Planned{tree}},
		"in sync":       {first: []program.Planned{conf}, second: []program.Planned{inSync}},
		"a handler":     {first: []program.Planned{conf}, handler: true},
	} {
		var first, second Check
		for check, list := range map[*Check][]program.Planned{&first: c.first, &second: c.second} {
			for _, task := range list {
				check.Add(task)
			}
		}
		if c.handler {
			first.Report(report.Event{Kind: report.Task, Type: report.TypeHandler, Task: "task", Result: report.Waiting})
		}
		if r := Compare(&first, &second, ""); len(r.Differences) != c.different || len(r.Same) > 0 || len(r.Differences)+len(r.Unknown) == 0 {
			t.Errorf("%s: got %+v", name, r)
		}
	}
}

// Without a forecast, each task is planned from what is on the host, so a later one replaces nothing.
func TestEarlierChangeToOneSubjectCounts(t *testing.T) {
	for _, field := range []string{"key", "content"} {
		var first, second Check
		for check, wants := range map[*Check][]string{&first: {"a\n", "b\n"}, &second: {"b\n"}} {
			for _, want := range wants {
				check.Add(program.Planned{Step: &program.Step{}, Task: module{}, Alters: effect.Path.Of("/keys"), Steps: []tasks.Step{{Field: field, Want: want}}})
			}
		}
		if r := Compare(&first, &second, ""); len(r.Differences) != 1 {
			t.Errorf("%s: got %+v", field, r)
		}
	}
}

func TestItemThatWaitsBlindlyAfterOneThatDoesNot(t *testing.T) {
	var first, second Check
	waiting := report.Event{Kind: report.Task, Task: "loop", Result: report.Waiting}
	for _, c := range []*Check{&first, &second} {
		c.Add(program.Planned{Step: &program.Step{Title: "loop"}, Task: module{}, Alters: effect.Path.Of("/a"), Waiting: true})
		c.Report(waiting)
	}
	first.Report(waiting)
	if r := Compare(&first, &second, ""); len(r.Unknown) != 2 || r.Unmatched != 1 {
		t.Errorf("got %+v", r)
	}
}
