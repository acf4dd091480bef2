package undocmd

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
)

func TestLastIsAnUndoThatStartedInTheSameSecondAsItsRun(t *testing.T) {
	run := logged{Run: hostrecord.Run{ID: "run", Time: time.Unix(100, 0)}}
	undo := logged{Run: hostrecord.Run{ID: "undo", Time: run.Time, Undoes: run.ID}}
	for _, names := range [][2]string{{"a", "b"}, {"b", "a"}} {
		s := search{hosts: map[string][]account{
			names[0]: {{runs: []logged{run, undo}}},
			names[1]: {{runs: []logged{run}}},
		}}
		_, err := s.choose(last)
		if err == nil || !strings.Contains(err.Error(), "is an undo") {
			t.Errorf("undone on %s: got %v", names[0], err)
		}
	}
}
