package systemd

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/script/unitfiles"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// fileOn returns a timer's first file, on a host that has it with a body and an age. The timer has started an hour ago.
func fileOn(t *testing.T, timer Timer, subState string, edit func(body string) string, age time.Duration) (*taskstest.Host, UnitFile) {
	t.Helper()
	began := time.Now().Add(-time.Hour).UTC().Format("Mon 2006-01-02 15:04:05 MST")
	systemctl := fmt.Sprintf("case $4 in SubState) echo %s; exit ;; ActiveEnterTimestamp) echo %s; exit ;; esac%s", subState, began, manager)
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": systemctl})
	var f UnitFile
	for _, m := range slices.Backward(timer.parts()) {
		if file, ok := m.Task.(UnitFile); ok && (f.Name == "" || file.ofTimer == commandFile) {
			f = file
		}
	}
	f.directory = h.Root + "/system"
	files("", map[string]string{f.Name: edit(f.Body)})(t, h.Root)
	written := time.Now().Add(-age)
	err := os.Chtimes(f.path(), written, written)
	if err != nil {
		t.Fatal(err)
	}
	return h, f
}

func TestTimerWithoutRunsIsRestartedForANewSchedule(t *testing.T) {
	daily := Timer{Name: "a", OnCalendar: []string{"daily"}, Unverified: true}
	same := func(body string) string { return body }
	other := func(body string) string { return body + "# earlier\n" }
	for name, c := range map[string]struct {
		timer    Timer
		subState string
		edit     func(string) string
		age      time.Duration
		restarts bool
	}{
		"a new schedule":     {daily, "elapsed", other, 2 * time.Hour, true},
		"a new interval":     {Timer{Name: "a", OnBoot: 1, Every: 1, Unverified: true}, "elapsed", other, 2 * time.Hour, true},
		"after a crash":      {daily, "elapsed", same, time.Minute, true},
		"a date in the past": {daily, "elapsed", same, 2 * time.Hour, false},
		"a wrong clock":      {daily, "elapsed", same, -time.Hour, false},
		"it is waiting":      {daily, "waiting", other, time.Minute, false},
		"only at boot":       {Timer{Name: "a", OnBoot: 1, Unverified: true}, "elapsed", other, time.Minute, false},
	} {
		h, f := fileOn(t, c.timer, c.subState, c.edit, c.age)
		change, err := f.Plan(h.Run(f.Probe()).Stdout)
		restarts := slices.ContainsFunc(change.Steps, func(s tasks.Step) bool { return strings.HasSuffix(string(s.Do), "systemctl restart a.timer") })
		if err != nil || restarts != c.restarts {
			t.Errorf("%s: %v: %v", name, change.Steps, err)
		}
	}
}

func TestTimerSparesAShippedService(t *testing.T) {
	for _, absent := range []bool{false, true} {
		for body, isShipped := range map[string]bool{unitfiles.ShippedHeader + "\n[Service]\n": true, "[Service]\nType=oneshot\n": false} {
			timer := Timer{Name: "a", Command: "/bin/true", OnBoot: 1, Absent: absent}
			h, f := fileOn(t, timer, "running", func(string) string { return body }, 0)
			change, err := f.Plan(h.Run(f.Probe()).Stdout)
			isRefused := strings.Contains(fmt.Sprint(err), "a.service is the unit of a shipped service")
			if change.Empty() != isShipped || isRefused != (isShipped && !absent) {
				t.Errorf("absent: %v, over %q: %v: %v", absent, body, change.Steps, err)
			}
		}
	}
}
