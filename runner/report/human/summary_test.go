package human

import (
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestChangesInWords(t *testing.T) {
	for _, c := range []struct{ task, field, was, want, planned, changed string }{
		{"user ann", "user", "absent", "present, shell /bin/bash, home /home/ann, groups sudo", "user ann: would create", "user ann: created"},
		{"file /a", "content", "absent", "a\nb\n", "file /a: would create (2 lines)", "file /a: created (2 lines)"},
		{"file /a", "content", "(secret)", "(secret)", "file /a: would update content", "file /a: updated content"},
		{"tree /a", "b", "present", "absent", "tree /a: would remove b", "tree /a: removed b"},
		{"packages a b", "packages", "a not-installed\nb not-installed", "a installed\nb installed", "packages a b: would install", "packages a b: installed"},
		{"packages", "packages", "a not-installed\nb 1", "a installed\nb not-installed", "packages: would install a, would remove b", "packages: installed a, removed b"},
		{"git /a", "commit", "absent", "main", "git /a: would clone", "git /a: cloned"},
		{"absent /a", "path", "directory with content", "absent", "absent /a: would remove recursively", "absent /a: removed recursively"},
		{"file /a", "content", "link to /b", "a\n", "file /a: would replace link to /b", "file /a: replaced link to /b"},
		{"migrate", "command", "/a is absent", "/a exists", "migrate: would run", "migrate: ran"},
		{"handler reload", "debt", "owed", "none", "pending handler: reload: would run", "handler reload: ran"},
		{"handler reload", "debt", "paid since by itself", "none", "pending handler: reload: no longer needed", "handler reload: no longer needed"},
		{"turn at proxy", "state", "begun", "ended", "rolling update proxy: would finish", "rolling update proxy: finished"},
	} {
		for result, want := range map[report.Result]string{report.Planned: c.planned, report.Changed: c.changed} {
			e := report.Event{Task: c.task, Result: result}
			if text, _ := describe(e, report.Step{Field: c.field, Was: c.was, Want: c.want}); e.Title()+": "+text != want {
				t.Errorf("got %s: %s, want %s", e.Title(), text, want)
			}
		}
	}
}
