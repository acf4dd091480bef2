package forecasttest

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/user"
)

// These tasks would change this machine, so they are only checked.
func TestPlannedAccountsOwnFiles(t *testing.T) {
	testenv.NeedRoot(t)
	d := directory(t)
	found, _ := check(t, prepare(t, inTurn{
		user.Group{Name: "hrun-team"},
		user.User{Name: "hrun-anna", Groups: user.In("hrun-team")},
		user.User{Name: "hrun-bert", Group: "hrun-anna", Home: d + "/bert", CreateHome: true},
		user.Group{Name: "hrun-anna"},
		file.Directory{Path: d + "/a", Owner: "hrun-anna:hrun-anna"},
		file.Content{Path: d + "/a/f", Owner: "hrun-bert:hrun-team"},
		file.Attributes{Path: d + "/a/f", Owner: "hrun-bert:hrun-team"},
		file.Content{Path: d + "/bert/.profile"},
		file.Line{Path: "/etc/passwd", Match: "^hrun-anna:", Absent: true},
	}))
	if want := "planned planned planned ok planned planned ok waiting waiting"; found.String() != want {
		t.Errorf("check says %q, want %q", found, want)
	}
}
