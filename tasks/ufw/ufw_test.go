package ufw

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// The real ufw is tested in a container, by the playbook firewall/ufw in internal/ansible.

func TestPlanRefuses(t *testing.T) {
	for want, task := range map[string]tasks.Task{
		"not a policy":         Firewall{Incoming: Limit},
		"not a log level":      Firewall{Logging: "loud"},
		"not an action":        Rule{Action: "drop"},
		"cannot have a port":   Rule{App: "OpenSSH", Port: "22"},
		"only a routed rule":   Rule{In: "eth0", Out: "eth1"},
		"ufw is not installed": Rule{Port: "22"},
	} {
		if _, err := task.Plan("missing\n"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestHalfEnabled(t *testing.T) {
	for _, got := range []string{"ENABLED=yes\nSTATUS=inactive\n", "ENABLED=no\nSTATUS=active\n"} {
		for _, enabled := range []bool{true, false} {
			if c, err := (Firewall{Enabled: &enabled}).Plan("answered\n" + got); err != nil || c.Empty() {
				t.Errorf("%q is accepted as enabled=%t: %v", got, enabled, err)
			}
		}
	}
}

func TestAbsentWarnsOfARuleWithTheSameEffect(t *testing.T) {
	const connections = " tcp 8080 0.0.0.0/0 any 0.0.0.0/0 in\n"
	for got, warns := range map[string]bool{
		"=allow_log" + connections:                      true,
		"=route:limit" + connections:                    true,
		"=deny" + connections:                           false,
		"-allow" + connections + "=allow" + connections: false,
	} {
		c, err := Rule{Port: "8080", Protocol: "tcp", Absent: true}.Plan("answered\n" + got)
		if err != nil || strings.Contains(c.Warning, "keeps the rule") != warns {
			t.Errorf("%q: got %q and %v", got, c.Warning, err)
		}
	}
}

func TestUFWFinishesDespiteASignal(t *testing.T) {
	const settings = "answered\nDEFAULT_INPUT_POLICY=ACCEPT\nLOGLEVEL=low\nENABLED=yes\nSTATUS=inactive\n"
	for task, got := range map[tasks.Task]string{
		Firewall{Enabled: new(true)}:  settings,
		Firewall{Enabled: new(false)}: settings,
		Firewall{Incoming: Deny}:      settings,
		Firewall{Logging: "off"}:      settings,
		Rule{Port: "22"}:              "answered\n+allow any 22 0.0.0.0/0 any 0.0.0.0/0 in\n",
	} {
		c, err := task.Plan(got)
		if err != nil {
			t.Fatal(err)
		}
		for _, kind := range taskstest.Kinds() {
			h := taskstest.NewHost(t, kind, map[string]string{"ufw": "kill -TERM $$; echo loaded"})
			if r := h.Run(c.Script()); r.Stdout != "loaded\n" {
				t.Errorf("%s, %s: ufw has not finished: %+v", task, kind, r)
			}
		}
	}
}
