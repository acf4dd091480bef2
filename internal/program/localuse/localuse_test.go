package localuse

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

func TestWhatATaskMayDo(t *testing.T) {
	source, err := file.Local("localuse.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		task          tasks.Task
		writes, sends bool
	}{
		{file.Absent{Path: "/a"}, false, false},
		{command.Run{Script: "set -e; rm -rf dist; mkdir dist; echo done >/dev/null"}, false, false},
		{command.Exec{Args: []string{"rm", "a >b"}}, false, false},
		{command.Run{Script: "rm a; echo x >b"}, true, true},
		{command.Run{Script: "find dist -delete; shred -u key"}, false, false},
		{command.Run{Script: "find dist -exec gzip {} +"}, true, true},
		{command.Run{Script: "uniq a b"}, true, true},
		{command.Run{Script: "mv a b"}, true, true},
		{command.Command{Script: "make"}, true, true},
		{command.Exec{Line: "cp a b"}, true, true},
		{file.Content{Path: "/a"}, true, true},
		{file.Upload{Path: "/a", Source: file.Source{Text: source.Text}}, true, true},
		{file.Upload{Path: "/a", Source: source}, true, false},
		{wait.Until{Name: "ready"}, true, false},
		{systemd.Running("app.service"), true, false},
	} {
		if writes, sends := MayWrite(c.task), MaySend(c.task); writes != c.writes || sends != c.sends {
			t.Errorf("%#v: writes: %v, sends: %v", c.task, writes, sends)
		}
	}
}
