package ufw

import (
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

// fakeHost has ufw's files in its root, and programs that log their calls. Each fails if a file "no-NAME" exists.
type fakeHost struct{ *taskstest.Host }

func newFakeHost(t *testing.T, kind string) fakeHost {
	programs := map[string]string{}
	for _, name := range []string{"ufw", "iptables", "iptables-restore"} {
		programs[name] = `echo "` + name + ` $1" >>"$ROOT/calls"; [ ! -e "$ROOT/no-` + name + `" ]`
	}
	h := fakeHost{taskstest.NewHost(t, kind, programs)}
	h.Shell.Env = append(h.Shell.Env, "hrun_state="+h.Root+"/state")
	h.run(`mkdir -p /etc/ufw && echo ENABLED=yes >/etc/ufw/ufw.conf && cd /etc/ufw && touch before.rules after.rules user.rules "$ROOT/calls"`)
	return h
}

func (h fakeHost) run(script sh.Script) (stdout, stderr string) {
	r := h.Run(sh.Script(strings.NewReplacer("/etc/", h.Root+"/etc/", "/lib/ufw", h.Root).Replace(string(script))))
	return r.Stdout, r.Stderr
}

func (h fakeHost) hasMarker() bool {
	printed, _ := h.run(tellUnfinished)
	return isUnfinished(printed)
}

const halfway sh.Script = "{ echo rule >>/etc/ufw/user.rules; false; }"

func TestOnlyUnfinishedWorkLeavesAMarker(t *testing.T) {
	for name, c := range map[string]struct {
		script sh.Script
		leaves bool
	}{
		"success":          {marked(isActive, "ufw allow 22"), false},
		"refusal":          {marked(isActive, "false"), false},
		"failure":          {marked(isActive, halfway), true},
		"kill":             {marked(isActive, "(exit 137)"), true},
		"later success":    {marked(isActive, halfway) + "\n" + marked(isActive, "ufw allow 22"), true},
		"stopped firewall": {`echo >"$ROOT/no-iptables"; ` + marked(isActive, halfway), false},
	} {
		for _, kind := range taskstest.Kinds() {
			h := newFakeHost(t, kind)
			h.run(c.script)
			if h.hasMarker() != c.leaves {
				t.Errorf("%s, %s: want a marker: %t", name, kind, c.leaves)
			}
		}
	}
}

func TestEveryTaskLoadsUnfinishedRules(t *testing.T) {
	for _, task := range []tasks.Task{Rule{Port: "22"}, Firewall{}} {
		c, err := task.Plan("answered\n" + unfinished + "\n")
		if err != nil || len(c.Steps) != 1 || c.Steps[0].Do != reload {
			t.Errorf("%s: %q, %v", task, taskstest.Differences(c), err)
		}
	}
}

func TestEnablingAfterAFailedStartLoadsAllRules(t *testing.T) {
	for status, reloads := range map[string]bool{"active": true, "inactive": false} {
		c, err := Firewall{Enabled: new(true)}.Plan("answered\nENABLED=no\nSTATUS=" + status + "\n")
		if err != nil || strings.Contains(string(c.Script()), string(reload)) != reloads {
			t.Errorf("%s: %v\n%s", status, err, c.Script())
		}
	}
}

func TestReloadNeedsAnEnabledFirewallWithValidRules(t *testing.T) {
	for name, c := range map[string]struct {
		setup          sh.Script
		reloads, stays bool
	}{
		"enabled":         {"true", true, false},
		"quoted":          {`echo 'ENABLED="yes"' >/etc/ufw/ufw.conf`, true, false},
		"no before.rules": {"rm /etc/ufw/before.rules", false, true},
		"disabled":        {"echo ENABLED=no >/etc/ufw/ufw.conf", false, false},
		"invalid rules":   {`echo >"$ROOT/no-iptables-restore"`, false, true},
		"failure":         {`echo >"$ROOT/no-ufw"`, true, true},
	} {
		for _, kind := range taskstest.Kinds() {
			h := newFakeHost(t, kind)
			h.run(marked(isActive, halfway) + "\n" + c.setup)
			_, stderr := h.run(reload)
			calls, _ := h.run(`cat "$ROOT/calls"`)
			if strings.Contains(calls, "ufw reload") != c.reloads || h.hasMarker() != c.stays || strings.Contains(stderr, "state/ufw-unfinished-1") != c.stays {
				t.Errorf("%s, %s: calls %q, prints %q, has a marker: %t", name, kind, calls, stderr, h.hasMarker())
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
