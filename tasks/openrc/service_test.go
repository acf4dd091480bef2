package openrc

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// OpenRC is the real one of Debian.
func TestServiceConforms(t *testing.T) {
	is := func(s Service) func(string) tasks.Task { return func(string) tasks.Task { return s } }
	cases := []taskstest.Case{
		{Name: "new", Task: is(Running("hello"))},
		{Name: "in sync", Task: is(Running("hello")), Prepare: "rc-service hello start && rc-update add hello default", InSync: true},
		{Name: "to be in another runlevel", Task: is(Service{Name: "hello", Boot: Enabled, Runlevel: "boot"}), Prepare: "rc-update add hello default"},
		{Name: "to be off", Task: is(Off("hello")), Prepare: "rc-service hello start && rc-update add hello default && rc-update add hello boot"},
		{Name: "to be out of one", Task: is(Service{Name: "hello", Boot: Disabled, Runlevel: "boot"}), Prepare: "rc-update add hello default && rc-update add hello boot"},
		{Name: "off", Task: is(Off("hello")), Prepare: "rc-service hello status || :", InSync: true},
		{Name: "never there", Task: is(Off("nothing")), InSync: true},
		{Name: "not installed", Task: is(Running("nothing")), Refused: "service nothing is not installed"},
	}
	for i, c := range cases {
		cases[i].Host = newHost
		if c.Prepare == "" {
			cases[i].Prepare = "rc-update --update"
		}
	}
	taskstest.ConformInTurn(t, cases...)
}

func TestServiceThatDoesNotStart(t *testing.T) {
	if _, r := newHost(t, "dash").Apply(Running("broken")); r.Status == 0 || !strings.Contains(r.Stderr, "no configuration") {
		t.Errorf("exited with %d and %q", r.Status, r.Stderr)
	}
}

// What each action does, and then whether it satisfies a restart pending since this
// boot, one pending since another, and a reload.
func TestActions(t *testing.T) {
	h := newHost(t, "dash")
	paid := func(a tasks.Action, boot sh.Script) sh.Script {
		return sh.Subshell("owed_boot="+boot+" owed_at=1\n"+a.Paid()) + "\necho $?\n"
	}
	const now = "$(cat /proc/sys/kernel/random/boot_id)"
	for _, step := range []struct {
		do   tasks.Action
		want string
	}{
		{Reload("hello"), "1 1 0"},
		{Restart("hello"), "start 1 0 1"},
		{Reload("hello"), "reload 1 0 1"},
		{Restart("plain"), "start 1 0 1"},
		{Reload("plain"), "stop start 1 0 1"},
	} {
		r := h.Run(sh.Subshell(step.do.Do()) + " >&2 || exit\n: >>/tmp/log; cat /tmp/log; rm /tmp/log\n" +
			paid(Restart("hello"), now) + paid(Restart("hello"), "another") + paid(Reload("hello"), now))
		if got := strings.Join(strings.Fields(r.Stdout), " "); r.Status != 0 || got != step.want {
			t.Errorf("%#v: %q, want %q; status %d: %s", step.do, got, step.want, r.Status, r.Stderr)
		}
	}
}

func TestReloadOfMissingServiceFails(t *testing.T) {
	h := newHost(t, "dash")
	if r := h.Run("owed_boot=b\n" + Reload("none").Paid()); r.Status != 1 {
		t.Errorf("Paid: %+v", r)
	}
	if r := h.Run(Reload("none").Do()); r.Status == 0 || !strings.Contains(r.Stderr, "there is no service none") {
		t.Errorf("Do: %+v", r)
	}
}

// A script that fails says nothing of its service.
func TestStatusOfAScriptThatFails(t *testing.T) {
	h := newHost(t, "dash")
	const failing = "printf '#!/sbin/openrc-run\\nstart() { :; }\\nstop() { :; }\\nstatus() { return 1; }\\n' >/etc/init.d/failing && chmod 755 /etc/init.d/failing && "
	if r := h.Run(failing + "rc-service failing start >&2 && " + sh.Subshell(Off("failing").Probe())); r.Status != 2 || !strings.Contains(r.Stderr, "OpenRC reports it as started") {
		t.Errorf("%+v", r)
	}
	if r := h.Run("rc-service failing stop >&2 && " + sh.Subshell(Off("failing").Probe())); r.Stdout != "stopped\n" {
		t.Errorf("%+v", r)
	}
}

func TestPlans(t *testing.T) {
	taskstest.Plans(t, map[string]tasks.Task{"running": Running("nginx"), "off": Off("nginx")})
	taskstest.Golden(t, "service-probe", Running("nginx").Probe())
	taskstest.Golden(t, "reload-do", Reload("nginx").Do())
	taskstest.Golden(t, "reload-paid", Reload("nginx").Paid())
	_, err := Running("nginx").Plan("systemd\n")
	if final := (*tasks.FinalError)(nil); !errors.As(err, &final) {
		t.Errorf("on a host with systemd the error is %v, want a final one", err)
	}
}

func TestServiceValidate(t *testing.T) {
	for want, s := range map[string]Service{
		"not a valid service name":  {Name: "../x", Boot: Enabled},
		`state is "yes"`:            {Name: "x", State: "yes"},
		`boot is "yes"`:             {Name: "x", Boot: "yes"},
		"not a valid runlevel name": {Name: "x", Boot: Enabled, Runlevel: "-a"},
		"a runlevel needs Boot":     {Name: "x", State: Started, Runlevel: "boot"},
		"set State, Boot or both":   {Name: "x"},
	} {
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate of %+v is %v, want %q", s, err, want)
		}
		if _, err := s.Plan("started\n"); err == nil {
			t.Errorf("Plan accepts %+v", s)
		}
	}
}
