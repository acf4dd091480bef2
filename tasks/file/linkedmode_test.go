package file_test

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestDefaultModeWarnsIfItOpensALink(t *testing.T) {
	t.Parallel()
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			write("targets/private", "old", 0o600)(t, h.Root)
			write("targets/public", "old", 0o644)(t, h.Root)
			for name, isPrivate := range map[string]bool{"private": true, "public": false, "missing": false} {
				link := "to " + name
				symlink("targets/"+name, link)(t, h.Root)
				p := h.Root + "/" + link
				tree := func(m fs.FileMode) tasks.Task {
					return file.Tree{Path: h.Root, Mode: 0o755, Entries: []file.Entry{{Name: link, Mode: m}}}
				}
				for _, c := range []struct {
					task  tasks.Task
					opens bool
				}{
					{file.Content{Path: p}, true},
					{file.Content{Path: p, Owner: stranger()}, true},
					{file.Content{Path: p, Mode: file.KeepMode}, true},
					{file.Upload{Path: p}, true},
					{file.Download{Path: p, URL: "http://127.0.0.1/x", SHA256: strings.Repeat("0", 64)}, true},
					{tree(0), true},
					{tree(0o644), false},
					{file.Content{Path: p, Mode: 0o644}, false},
					{file.Content{Path: p, IfAbsent: true}, false},
					{file.Secret{Path: p, Body: sh.NewSecret("a secret")}, false},
				} {
					change, err := h.Plan(c.task)
					warns := strings.Contains(change.Warning, "opens "+p+", which had mode")
					if err != nil || warns != (c.opens && isPrivate) {
						t.Errorf("%+v: warning %q, error %v", c.task, change.Warning, err)
					}
					if !change.Empty() && change.Steps[0].Was != "link to targets/"+name {
						t.Errorf("%+v replaces %q", c.task, change.Steps[0].Was)
					}
				}
			}
		})
	}
}

func TestReplacingALinkToAFileConforms(t *testing.T) {
	linked := func(t testing.TB, root string) {
		write("target", "old", 0o600)(t, root)
		mkdir(t, root+"/d")
		symlink("../target", "d/f")(t, root)
	}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "content", Setup: linked, Task: func(root string) tasks.Task { return file.Content{Path: root + "/d/f"} }},
		taskstest.Case{Name: "entry", Setup: linked, Task: func(root string) tasks.Task {
			return file.Tree{Path: root + "/d", Entries: []file.Entry{{Name: "f"}}}
		}},
	)
}
