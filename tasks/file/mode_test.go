package file_test

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestModesInDecimal(t *testing.T) {
	plans := func(m fs.FileMode) map[string]func() (tasks.Change, error) {
		plan := func(task tasks.Task, got string) func() (tasks.Change, error) {
			return func() (tasks.Change, error) { return task.Plan(got) }
		}
		return map[string]func() (tasks.Change, error){
			"content":    plan(file.Content{Path: "/f", Mode: m, Owner: "app:ops"}, "absent\n"),
			"secret":     plan(file.Secret{Path: "/f", Mode: m, Owner: "app:ops", Body: sh.NewSecret("x")}, "absent\n"),
			"directory":  plan(file.Directory{Path: "/f", Mode: m, Owner: "app:ops"}, "absent\n"),
			"entry":      plan(file.Tree{Path: "/f", Owner: "app:ops", Entries: []file.Entry{{Name: "a", Mode: m}}}, "absent\n"),
			"attributes": plan(file.Attributes{Path: "/f", Mode: m, Owner: "app:ops"}, "file 0 0:0 root:root\n"),
		}
	}
	for _, m := range []fs.FileMode{550, 555, 600, 640, 644, 660, 664, 666, 700, 711, 750, 755, 770, 775, 777, 1777, 2750, 2770, 2775, 4755} {
		for name, plan := range plans(m) {
			if _, err := plan(); err == nil || !strings.Contains(err.Error(), fmt.Sprintf("did you mean 0o%d?", m)) {
				t.Errorf("%s with mode %d: %v", name, m, err)
			}
		}
	}
	for m, warned := range map[fs.FileMode]bool{400: true, 440: true, 444: true, 0o400: false, 0o640: false, 0o1777: false, 0o2775: false, 0o2640: false, 0o4755: false, 0o4111: false} {
		for name, plan := range plans(m) {
			c, err := plan()
			if err != nil || warned != strings.Contains(c.Warning, fmt.Sprintf("did you mean 0o%d?", m)) {
				t.Errorf("%s with mode %#o warns %q, %v", name, uint32(m), c.Warning, err)
			}
			if shown := taskstest.Differences(c); !strings.Contains(shown, fmt.Sprintf(" %o", uint32(m))) || !strings.Contains(shown, "app:ops") {
				t.Errorf("%s with mode %#o shows %s", name, uint32(m), shown)
			}
		}
	}
}
