package maintenance

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// A disk that was full when pacemaker started leaves the file current, and the writes off.
func TestAwaitSavedTurnsTheWritesBackOn(t *testing.T) {
	for _, writable := range []bool{true, false} {
		file := sh.Word(filepath.Join(t.TempDir(), "cib.xml"))
		write := ":"
		if writable {
			write = ": >" + string(file)
		}
		host := taskstest.NewHost(t, "dash", map[string]string{"cibadmin": write, "df": ":"})
		r := host.Run("kill() { :; }; sleep() { :; }\n" + AwaitSaved("[ -e "+file+" ]"))
		if (r.Status == 0) != writable || strings.Contains(r.Stderr, "cannot save") == writable {
			t.Errorf("writable %t: %+v", writable, r)
		}
	}
}
