package ufw

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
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

func TestRulesAreLoadedAgainAfterUFWHasStopped(t *testing.T) {
	for _, stop := range []string{"exit 1", "kill -KILL $$"} {
		for _, kind := range taskstest.Kinds() {
			h := taskstest.NewHost(t, kind, map[string]string{"ufw": `case $1 in default) ` + stop + ` ;; *) echo "$1" ;; esac`})
			h.Shell.Env = append(h.Shell.Env, "hrun_state="+h.Root+"/state")
			h.Run(marked("ufw default deny incoming"))
			h.Run(marked("ufw logging off"))
			got := "answered\n" + h.Run(tellUnfinished).Stdout
			for _, task := range []tasks.Task{Rule{Port: "22"}, Firewall{}} {
				c, err := task.Plan(got)
				if err != nil || taskstest.Differences(c) != "loading of the rules: unfinished -> finished\n" {
					t.Fatalf("%s, %s, %s: %q, %v", stop, kind, task, taskstest.Differences(c), err)
				}
			}
			c, _ := Firewall{}.Plan(got)
			r := h.Run(sh.Script(strings.ReplaceAll(string(c.Script()), "/lib/ufw", h.Root)))
			left, err := os.ReadDir(h.Root + "/state")
			if r.Stdout != "reload\n" || err != nil || len(left) > 0 {
				t.Errorf("%s, %s: %+v, and the state has %v, %v", stop, kind, r, left, err)
			}
		}
	}
}

// Otherwise the next change of a rule would report the files as edited on the host.
func TestSettingsAlterTheFilesOfTheRules(t *testing.T) {
	alters := Firewall{Logging: "high"}.Effects("").Alters
	for _, file := range tasks.Path.Of(strings.Fields(files)...) {
		if !slices.Contains(alters, file) {
			t.Errorf("%v lacks %v", alters, file)
		}
	}
}
