package file

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
)

// A task whose directory is missing reports that, with its planned steps.
func TestPredictedWhereTheDirectoryIsMissing(t *testing.T) {
	for _, task := range []tasks.Task{
		Content{Path: "/a/b", Body: "new\n"},
		Directory{Path: "/a/b"},
		Link{Path: "/a/b", Target: "c"},
		Line{Path: "/a/b", Line: "c", Create: true},
	} {
		change, err := task.Plan("missing\n")
		if missing := (*MissingError)(nil); !errors.As(err, &missing) || missing.Directory != "/a" || len(change.Steps) != 1 {
			t.Errorf("%s: %+v, %v", task, change, err)
		}
	}
	if change, err := (Line{Path: "/a/b", Line: "c"}).Plan("missing\n"); err == nil || !change.Empty() {
		t.Errorf("a line in a file that nobody makes: %+v, %v", change, err)
	}
}

// Where there is not even a directory, nothing has to be taken out of a file.
func TestNothingToRemoveWhereTheDirectoryIsMissing(t *testing.T) {
	for _, task := range []tasks.Task{
		Absent{Path: "/a/b"},
		Line{Path: "/a/b", Line: "c", Absent: true},
		Line{Path: "/a/b", Match: "^c", Absent: true, Create: true},
		Block{Path: "/a/b", Name: "c", Absent: true},
		Settings{Path: "/a/b", Settings: []Setting{{Key: "c", Absent: true}}},
	} {
		if change, err := task.Plan("missing\n"); err != nil || !change.Empty() {
			t.Errorf("%s: %+v, %v", task, change, err)
		}
	}
}
