package systemd

import (
	"os"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestDefaultTargetConforms(t *testing.T) {
	commands := map[string]string{"systemctl": `case $1 in get-default) cat "$ROOT/target" ;; set-default) echo "$2" >"$ROOT/target" ;;
is-enabled) case $2 in old.target) echo masked; exit 1 ;; runlevel3.target) echo alias ;; none.target) exit 1 ;; *) echo static ;; esac ;; esac`}
	target := func(name string) func(testing.TB, string) {
		return func(t testing.TB, root string) {
			if err := os.WriteFile(root+"/target", []byte(name+"\n"), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	to := func(d DefaultTarget) func(string) tasks.Task { return func(string) tasks.Task { return d } }
	task := to("multi-user.target")
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "another", Task: task, Setup: target("graphical.target"), Commands: commands, MachineTools: true},
		taskstest.Case{Name: "in sync", Task: task, Setup: target("multi-user.target"), Commands: commands, MachineTools: true, InSync: true},
		taskstest.Case{Name: "nonsense", Task: task, Setup: target("masked"), Commands: commands, MachineTools: true, Refused: `printed "masked"`},
		taskstest.Case{Name: "not there", Task: to("none.target"), Setup: target("graphical.target"), Commands: commands, MachineTools: true, Refused: "none.target is not installed"},
		taskstest.Case{Name: "masked", Task: to("old.target"), Setup: target("graphical.target"), Commands: commands, MachineTools: true, Refused: "old.target is masked"},
		taskstest.Case{Name: "alias", Task: to("runlevel3.target"), Setup: target("graphical.target"), Commands: commands, MachineTools: true, Refused: "is an alias"},
	)
	for _, bad := range []DefaultTarget{"", "multi-user", "-f.target", ".target", "default.target"} {
		if bad.Validate() == nil {
			t.Errorf("Validate accepts %q", string(bad))
		}
	}
}
