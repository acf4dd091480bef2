package reporttext

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

func TestChangesInWords(t *testing.T) {
	for _, c := range []struct{ task, field, was, want, planned, changed string }{
		{"user ann", "user", "absent", "present, shell /bin/bash, home /home/ann, groups sudo", "user ann: would create", "user ann: created"},
		{"file /a", "content", "absent", "a\nb\n", "file /a: would create (2 lines)", "file /a: created (2 lines)"},
		{"file /a", "content", "(secret)", "(secret)", "file /a: would update content", "file /a: updated content"},
		{"tree /a", "b", "present", "absent", "tree /a: would remove b", "tree /a: removed b"},
		{"handler reload", "debt", "owed", "none", "handler reload: would run", "handler reload: ran"},
		{"handler reload", "debt", "paid since by itself", "none", "handler reload: no longer needed", "handler reload: no longer needed"},
		{"turn at proxy", "state", "begun", "ended", "rolling update proxy: would finish", "rolling update proxy: finished"},
	} {
		for result, want := range map[report.Result]string{report.Planned: c.planned, report.Changed: c.changed} {
			e := report.Event{Task: c.task, Result: result}
			if text, _ := Step(e, report.Step{Field: c.field, Was: c.was, Want: c.want}); e.Title()+": "+text != want {
				t.Errorf("got %s: %s, want %s", e.Title(), text, want)
			}
		}
	}
}

func TestOpChoosesTheWords(t *testing.T) {
	long := strings.Repeat("x", longest+1)
	for _, c := range []struct {
		step report.Step
		want string
	}{
		{report.Step{Op: tasks.Run, Field: "job", Was: "absent", Want: "done"}, "would run job"},
		{report.Step{Op: tasks.Create, Field: "job", Was: "none", Want: long}, "would create job"},
		{report.Step{Op: tasks.Create, Field: "job", Was: "none", Want: "daily"}, "job: none -> daily"},
		{report.Step{Op: tasks.Remove, Field: "job", Was: long, Want: "none"}, "would remove job"},
		{report.Step{Op: tasks.Update, Field: "job", Was: "daily", Want: "absent"}, "job: daily -> absent"},
		{report.Step{Field: "job", Was: "a", Want: "b", Summary: tasks.Summary{Planned: "would move at b", Done: "moved"}}, "would move"},

		// The wording of a built-in task means nothing in another's.
		{report.Step{Field: "command", Was: "due", Want: "done"}, "command: due -> done"},
		{report.Step{Field: "commit", Was: "absent", Want: "main"}, "would create commit"},
		{report.Step{Field: "state", Was: "begun", Want: "ended"}, "state: begun -> ended"},
	} {
		e := report.Event{Task: "turn at b", Type: report.TypeTask, Result: report.Planned}
		if text, _ := Step(e, c.step); text != c.want || e.Title() != e.Task {
			t.Errorf("%+v: got %s: %s, want %s", c.step, e.Title(), text, c.want)
		}
	}
}

func TestBuiltInTasksInWords(t *testing.T) {
	fresh := func(task tasks.Task) string {
		before, _ := task.(tasks.Sampler).Sample()
		return before
	}
	for _, c := range []struct {
		task             tasks.Task
		got              string // empty means the sample
		op               tasks.Op
		planned, changed string
		complete         bool
	}{
		{command.Run{Name: "a", Script: "true"}, "", tasks.Run, "would run", "ran", true},
		{command.Command{Name: "a", Script: "true", Creates: "/a"}, "", tasks.Run, "would run", "ran", false},
		{wait.Until{Name: "a", Holds: "true"}, "", tasks.Run, "would wait", "condition met", true},
		{reboot.Host{}, "yes\nlinux-image\n", tasks.Run, "would reboot", "rebooted", false},
		{git.Checkout{URL: "https://example.org/a", Path: "/a", Version: "main"}, "", tasks.Create, "would clone", "cloned", false},
		{packages.Set{Names: []string{"a", "b"}}, "", tasks.Create, "would install", "installed", true},
		{file.Content{Path: "/a", Body: "a\nb\n"}, "", tasks.Create, "would create (2 lines, mode 644, default owner)", "created (2 lines, mode 644, default owner)", false},
		{file.Content{Path: "/a", Body: "a\n"}, "link /b\n", tasks.Update, "would replace link to /b", "replaced link to /b", false},
		{file.Secret{Path: "/a", Body: sh.NewSecret("hunter2")}, "", tasks.Create, "would create (mode 600, default owner)", "created (mode 600, default owner)", false},
		{file.Link{Path: "/a", Target: "absent"}, "link /b\n", tasks.Update, "target: /b -> absent", "target: /b -> absent", true},
		{file.Absent{Path: "/a", Recursive: true}, "directory 755 0:0 root:root\nfull\n", tasks.Remove, "would remove recursively", "removed recursively", false},
	} {
		if c.got == "" {
			c.got = fresh(c.task)
		}
		change, err := c.task.Plan(c.got)
		if err != nil || len(change.Steps) != 1 || change.Steps[0].Op != c.op {
			t.Errorf("%s: planned %+v, %v, want one step with the Op %s", c.task, change.Steps, err, c.op)
			continue
		}
		s := change.Steps[0]
		for result, want := range map[report.Result]string{report.Planned: c.planned, report.Changed: c.changed} {
			e := report.Event{Task: c.task.String(), Result: result}
			if text, complete := Step(e, report.Step{Field: s.Field, Was: s.Was, Want: s.Want, Op: s.Op, Summary: s.Summary}); text != want || complete != c.complete {
				t.Errorf("%s: got %q, %t, want %q, %t", c.task, text, complete, want, c.complete)
			}
		}
	}
}
