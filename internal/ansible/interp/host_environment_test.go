package interp

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A Go role with become has such a task.
func TestTreeInAnEnvironmentKeepsItsShortcuts(t *testing.T) {
	tree := file.Tree{Path: "/srv/app"}
	for i := range 10 {
		tree.Entries = append(tree.Entries, file.Entry{Name: fmt.Sprint(i)})
	}
	task := inEnvironment{Task: tree, exports: "export A=1\n"}
	if !filetree.Is(task) {
		t.Error("the host record would copy all entries")
	}
	c, err := filetree.Plan(task, "absent\n")
	if err != nil {
		t.Fatal(err)
	}
	last := string(c.Steps[len(c.Steps)-1].Do)
	if !strings.Contains(last, "export A=1") || !strings.HasSuffix(last, "\n:") {
		t.Errorf("the last step is %q, want only the exports", last)
	}
}
