package systemd

import (
	"strings"
	"testing"
)

func TestTimerWarnsOfAJobThatCannotWork(t *testing.T) {
	for _, c := range []struct{ command, user, want string }{
		{"/bin/true", "root", ""},
		{"-true", "54321", ""},
		{"/bin/true", "no-such-user", "no user no-such-user"},
		{"-/bin/no-such-program x", "", "no executable /bin/no-such-program"},
		{"no-such-program", "", "no executable no-such-program"},
		{"%h/program", "%i", ""},
		{"/bin/echo a > b", "", `gets ">"`},
		{"/bin/echo a >/b", "", `gets ">"`},
		{"/bin/echo a 2>&1", "", `gets "2>"`},
		{"/bin/echo a | gzip", "", `gets "|"`},
		{`/bin/sh -c 'echo "a" > b | c' "a > b" a|b <a@b>`, "", ""},
		{"/bin/sh -c 'echo $$(date +%Y-%m-%d)'", "", "write %%Y"},
		{"/bin/sh -c 'echo $$(date +%%F)-%H'", "", ""},
		{"/bin/echo --date yesterday --host %H", "", ""},
	} {
		change, err := planService(t, Timer{Name: "a", Command: c.command, User: c.user, OnBoot: 1}, map[string]string{"system/a.service": "OWN"})
		if err != nil || (change.Warning == "") != (c.want == "") || !strings.Contains(change.Warning, c.want) {
			t.Errorf("%q as %q: %q, %v; want %q", c.command, c.user, change.Warning, err, c.want)
		}
	}
}

func TestNewTimerExpectsItsUserAndProgram(t *testing.T) {
	c, err := planService(t, Timer{Name: "a", Command: "/bin/no-such-program", User: "no-such-user", OnBoot: 1}, nil)
	if err != nil || c.Warning+c.Found != "" {
		t.Errorf("%q, %q, %v", c.Warning, c.Found, err)
	}
}
