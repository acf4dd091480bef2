package filetree_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func tenFiles(dir string) file.Tree {
	tree := file.Tree{Path: dir}
	for i := range 10 {
		tree.Entries = append(tree.Entries, file.Entry{Name: fmt.Sprint(i)})
	}
	return tree
}

func TestATreeIsCreatedInBatches(t *testing.T) {
	tree := tenFiles("/srv/app")
	for _, task := range []tasks.Task{tree, &tree} {
		c, err := filetree.Plan(task, "absent\n")
		working := slices.DeleteFunc(c.Steps, func(s tasks.Step) bool { return s.Do == ":" })
		if err != nil || len(working) != 2 {
			t.Errorf("%T has %d scripts, want one for the directory and one for its files: %v", task, len(working), err)
		}
	}
}

// without is a tree that leaves out the steps of one entry.
type without struct {
	file.Tree
	name string
}

func (w without) Plan(got string) (tasks.Change, error) {
	c, err := w.Tree.Plan(got)
	c.Steps = slices.DeleteFunc(c.Steps, func(s tasks.Step) bool { return strings.HasPrefix(s.Field, w.name+" ") })
	return c, err
}

func TestAWrapperMayDropAnyStep(t *testing.T) {
	for dropped, want := range map[string]string{"0": "123456789", "5": "012346789"} {
		h := taskstest.NewHost(t, "dash", nil)
		task := without{tenFiles(h.Root + "/app"), dropped}
		c, err := filetree.Plan(task, h.Probe(task))
		if err != nil {
			t.Fatal(err)
		}
		applied := h.Run(c.Script())
		entries, err := os.ReadDir(task.Path)
		var got string
		for _, e := range entries {
			got += e.Name()
		}
		if applied.Err() != nil || err != nil || got != want {
			t.Errorf("without %s, the tree has %q, want %q: %v, %v", dropped, got, want, applied.Err(), err)
		}
	}
}
