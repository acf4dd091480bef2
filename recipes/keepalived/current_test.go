package keepalived

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestOnlyAFileThatStaysIsReportedAsNotLoaded(t *testing.T) {
	task := current{sh.NewSecret("# Comment\nglobal_defs {\n  router_id lb1\n}\n\n")}
	for got, steps := range map[string]int{"": 0, "global_defs {\nrouter_id lb1\n}\n": 1, "global_defs {\nrouter_id edited\n}\n": 0} {
		change, err := task.Plan(got)
		if err != nil || len(change.Steps) != steps {
			t.Errorf("%q: %v, %v", got, change.Steps, err)
		}
	}
}

func TestChangedFileWarnsIfKeepalivedKeepsNoCopy(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		for _, c := range []struct {
			process, times string // the latter are those of the file and of the start
			warns          bool
		}{
			{"mkdir -p 1/fd", "9 5", true},
			{"mkdir -p 1/fd", "5 5", false},
			{":", "9 5", false},
			{"mkdir -p 1/fd; echo '# conf' | tee conf >1/fd/3", "9 5", false},
		} {
			probe := strings.NewReplacer("/run/", "./", "/proc/", "./", configPath, "conf", "stat -L", "echo "+c.times+"; :").Replace(string(current{}.Probe()))
			r := taskstest.NewHost(t, kind, nil).Run(sh.Script(`cd "$ROOT" && echo 1 >keepalived.pid || exit; ` + c.process + "\n" + probe))
			change, err := current{sh.NewSecret("a\n")}.Plan(r.Stdout)
			if r.Status != 0 || err != nil || !change.Empty() || (change.Warning != "") != c.warns {
				t.Errorf("%s, %+v: %+v, %+v, %v", kind, c, r, change, err)
			}
		}
	}
}

func TestActiveUnitWithoutPIDFileFails(t *testing.T) {
	probe := sh.Script(strings.NewReplacer("/run/systemd/units/", "./", "/run/", "./").Replace(string(current{}.Probe())))
	for _, kind := range taskstest.Kinds() {
		for systemctl, fails := range map[string]bool{"exit 0": true, "exit 3": false} {
			h := taskstest.NewHost(t, kind, map[string]string{"systemctl": systemctl})
			r := h.Run(`cd "$ROOT" && ln -s id invocation:keepalived.service || exit; ` + probe)
			_, err := current{sh.NewSecret("a\n")}.Plan(r.Stdout)
			if r.Status != 0 || (err != nil) != fails {
				t.Errorf("%s, %s: %+v, %v", kind, systemctl, r, err)
			}
		}
	}
}
