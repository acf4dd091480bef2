package systemd

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// planService plans a timer's service on a host whose units are in /system and /lib. "OWN" stands for
// that service's body.
func planService(t *testing.T, timer Timer, units map[string]string) (tasks.Change, error) {
	t.Helper()
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": `case $* in *UnitPath) echo "$ROOT/system $ROOT/lib"; exit ;; esac` + manager})
	files("", nil)(t, h.Root)
	for name, body := range units {
		write(t, h.Root, name, strings.ReplaceAll(body, "OWN", timer.service()))
	}
	for _, m := range timer.parts() {
		f, _ := m.Task.(UnitFile)
		if f.ofTimer == commandFile {
			f.directory = h.Root + "/system"
			return h.Plan(f)
		}
	}
	panic("the timer has no service")
}

func TestTimerSparesADaemon(t *testing.T) {
	const forking, simple, oneshot = "[Service]\nType=forking\n", "[Service]\nExecStart=/bin/x\n", "[Service]\nType = oneshot \n"
	const atBoot = simple + "[Install]\nWantedBy=multi-user.target\n"
	const refusal = "is a daemon"
	for name, c := range map[string]struct {
		units map[string]string
		want  string // in the error
	}{
		"no unit":               {nil, ""},
		"a package's daemon":    {map[string]string{"lib/a@b.service": forking}, refusal},
		"its template":          {map[string]string{"lib/a@.service": atBoot}, refusal},
		"a daemon in /etc":      {map[string]string{"system/a@b.service": atBoot}, refusal},
		"a job without a timer": {map[string]string{"lib/a@b.service": simple}, ""},
		"an umbrella":           {map[string]string{"lib/a@b.service": oneshot + "RemainAfterExit=on"}, refusal},
		"a package's job":       {map[string]string{"lib/a@b.service": oneshot + "#RemainAfterExit=on\n"}, ""},
		"a job without a Type":  {map[string]string{"system/a@b.service": atBoot, "system/a@b.timer": "x"}, ""},
		"a daemon with a timer": {map[string]string{"lib/a@b.service": simple + "Restart=always\n", "lib/a@b.timer": "x"}, refusal},
		"a job over a template": {map[string]string{"lib/a@b.service": oneshot, "lib/a@.service": forking}, ""},
		"a hidden daemon":       {map[string]string{"lib/a@b.service": forking, "system/a@b.service": "OWN", "system/a@b.timer": "x"}, "once with Absent"},
	} {
		_, err := planService(t, Timer{Name: "a@b", Command: "/bin/true", OnBoot: 1}, c.units)
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	for body, removes := range map[string]bool{"OWN": true, forking: false} {
		c, err := planService(t, Timer{Name: "a", Command: "/bin/true", Absent: true}, map[string]string{"lib/a.service": forking, "system/a.service": body})
		if err != nil || c.Empty() == removes {
			t.Errorf("Absent, over %q: %v: %v", body, c.Steps, err)
		}
	}
}

func TestNewTimerWaitsForAPackageOfItsName(t *testing.T) {
	timer := Timer{Name: "nginx", Command: "/bin/true", OnBoot: 1}
	before, after := timer.Sample()
	for got, waits := range map[string]bool{before: true, after: false} {
		if slices.Contains(timer.Effects(got).Reads, tasks.Package.Of("nginx")[0]) != waits {
			t.Errorf("waits: want %v for %q", waits, got)
		}
	}
}
