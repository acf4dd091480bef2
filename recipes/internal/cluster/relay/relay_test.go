package relay

import (
	"strings"
	"testing"
)

func TestWhichUnitIsStoppedAndWhichStarted(t *testing.T) {
	for _, c := range []struct {
		dropIn, state    string
		stopped, started bool
	}{
		{"", "loaded active running enabled", true, true},
		{"", "loaded inactive dead disabled", false, true},
		{"relay\n", "loaded active exited enabled", false, false},
		{"relay\n", "loaded reloading reload enabled", false, false},
		{"relay\n", "loaded active exited disabled", false, true},
		{"relay\n", "loaded failed failed enabled", false, true},
		{"relay\n", "loaded active running enabled", true, true},
		{"relay\n", "masked inactive dead masked", false, false},
	} {
		f := strings.Fields(c.state)
		got := "LoadState=" + f[0] + "\nActiveState=" + f[1] + "\nSubState=" + f[2] + "\nUnitFileState=" + f[3] + "\nNeedDaemonReload=no\n"
		stop, err := OrOff().Plan(c.dropIn + got)
		if err != nil || stop.Empty() == c.stopped {
			t.Errorf("%+v: the first task plans %v, %v", c, stop.Steps, err)
		}
		start, err := started{}.Plan(got)
		if err != nil || start.Empty() == c.started {
			t.Errorf("%+v: the last task plans %v, %v", c, start.Steps, err)
		}
	}
}
