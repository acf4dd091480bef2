package file_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// An unknown owner is refused before any change, and the error shows the planned steps.
func TestUnknownOwner(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			write("there/f", "x\n", 0o644)(t, h.Root)
			for _, at := range []string{"/new", "/there/f", "/there"} {
				path := h.Root + at
				for owner, want := range map[string]file.UnknownOwnerError{
					"missing:missing": {Path: path, User: "missing", Group: "missing"},
					"missing:0":       {Path: path, User: "missing"},
					"daemon:missing":  {Path: path, Group: "missing"},
				} {
					owned := map[string][]tasks.Task{
						"/new": {
							file.Content{Path: path, Owner: owner}, file.Secret{Path: path, Owner: owner, Body: sh.NewSecret("x")},
							file.Upload{Path: path, Owner: owner}, file.Directory{Path: path, Owner: owner}, file.Tree{Path: path, Owner: owner},
						},
						"/there/f": {file.Content{Path: path, Owner: owner}, file.Attributes{Path: path, Owner: owner}},
						"/there": {
							file.Directory{Path: path, Owner: owner}, file.Tree{Path: path, Owner: owner, Entries: []file.Entry{{Name: "f"}}},
							file.Attributes{Path: path, Owner: owner, Recursive: true},
						},
					}
					for _, task := range owned[at] {
						var unknown *file.UnknownOwnerError
						if c, err := h.Plan(task); !errors.As(err, &unknown) || *unknown != want || c.Empty() {
							t.Errorf("%s: %s of %s: %+v, %v", kind, task, owner, c, err)
						}
					}
				}
			}
		})
	}
}
