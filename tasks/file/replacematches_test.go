package file_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestReplacePlans(t *testing.T) {
	for _, c := range []struct{ old, match, with, want, refused string }{
		{old: "a=1\nb=2\na=3", match: `^a=(\d)$`, with: "A=${1}0", want: "A=10\nb=2\nA=30"},
		{old: "\ufeffa\r\nb\r\n", match: `^a\r?\n`, want: "\ufeffb\r\n"},
		{old: "a\n\xe9\n", match: `(?P<x>^a$)`, with: "$$$x", want: "$a\n\xe9\n"},
		{old: "b\n", match: "a", with: "c", want: "b\n"},
		{old: "quiet\n", match: "quiet", with: "quiet splash", refused: "on every run"},
		{match: "(a)", with: "$1x", refused: "$1x in With is not a group"},
		{match: "(", refused: "missing closing"},
		{refused: "set Match"},
	} {
		change, err := file.Replace{Path: "/f", Match: c.match, With: c.with}.Plan(file.Text{}.Prints(c.old))
		got := c.old
		if !change.Empty() {
			got = change.Steps[0].Want
		}
		if (err != nil) != (c.refused != "") || err != nil && !strings.Contains(err.Error(), c.refused) || err == nil && got != c.want {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestReplaceConforms(t *testing.T) {
	task := func(root string) tasks.Task {
		return file.Replace{Path: root + "/f", Match: "http://", With: "https://"}
	}
	taskstest.Conform(t,
		taskstest.Case{Name: "matches", Task: task, Setup: taskstest.Files(map[string]string{"/f": "http://a http://b\n"})},
		taskstest.Case{Name: "no match", Task: task, Setup: taskstest.Files(map[string]string{"/f": "https://a\n"}), InSync: true},
		taskstest.Case{Name: "no file", Task: task, Refused: "absent"},
	)
}
