package helper

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestAbsent(t *testing.T) {
	task := Absent{Services: []string{"a", "b"}, Files: []string{units + "c.service.d/ours.conf", units + "d.service.d/ours.conf"}, Cleanup: "echo cleanup"}
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": `echo "$*" $(ls "$ROOT/sbin")`})
	taskstest.Files(map[string]string{
		"units/a.service": "", "sbin/a": "", "sbin/b": "", "owed/to-restart+a": "",
		"units/c.service.d/ours.conf": "", "units/d.service.d/ours.conf": "", "units/d.service.d/theirs.conf": "",
	})(t, h.Root+"/")
	inside := strings.NewReplacer(strings.TrimSuffix(units, "/"), h.Root+"/units", programs, h.Root+"/sbin/", `"$hrun_state"`, h.Root)
	run := func(s sh.Script) string {
		r := h.Run(sh.Script(inside.Replace(string(s))))
		if r.Err() != nil {
			t.Fatal(r.Err())
		}
		return r.Stdout
	}
	found := strings.NewReplacer(h.Root+"/units/", units, h.Root+"/sbin/", programs).Replace(run(task.Probe()))
	change, err := task.Plan(found)
	if err != nil {
		t.Fatal(err)
	}
	// The programs outlast the reload.
	if got, want := run(change.Script()), "disable --no-reload a.service a b\nstop a.service a b\ncleanup\ndaemon-reload a b\n"; got != want {
		t.Errorf("did\n%swant\n%s", got, want)
	}
	left := run(task.Probe() + "\ncd " + sh.Word(h.Root) + " && find units sbin owed -mindepth 1")
	if want := "units/d.service.d\nunits/d.service.d/theirs.conf\n"; left != want {
		t.Errorf("left\n%swant\n%s", left, want)
	}
}
