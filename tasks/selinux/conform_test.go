package selinux

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestConform(t *testing.T) {
	is := func(task tasks.Task) func(string) tasks.Task { return func(string) tasks.Task { return task } }
	cases := []taskstest.Case{
		{Name: "boolean", Task: is(Boolean{Name: "toys_play", On: true})},
		{Name: "unknown boolean", Task: is(Boolean{Name: "nothing"}), Refused: "the policy has no boolean nothing"},
		{Name: "label", Task: is(Label{Path: "/srv/link/my.app", Type: "toys_t"}), Prepare: "mkdir -p /alias/my.app/new && ln -s /alias /srv/link"},
		{Name: "label in the policy", Task: is(Label{Path: "/opt/toys", Type: "toys_t"})},
		{Name: "new files", Task: is(Label{Path: "/opt/old", Type: "toys_t"}), Prepare: "restorecon -R /opt/old && mkdir /opt/old/new"},
		{Name: "no label", Task: is(Label{Path: "/opt/old", Absent: true}), Prepare: "restorecon -R /opt/old"},
		{Name: "a rule of its own", Task: is(Label{Path: "/opt/own", Type: "toys_t"}), Refused: "has the type var_t despite its rule"},
		{Name: "port in the policy", Task: is(Port{Port: 8080, Type: "toys_port_t"})},
		{Name: "port in a range", Task: is(Port{Port: 9005, Protocol: "udp", Type: "toys_port_t"}), Refused: "the ports 9000-9010 have the type other_port_t"},
		{Name: "optional", Task: is(Optional{Boolean: "toys_play", Task: Boolean{Name: "toys_play", On: true}})},
		{Name: "optional in another policy", Task: is(Optional{Boolean: "nothing", Task: Boolean{Name: "nothing"}}), InSync: true},
		{Name: "no port", Task: is(Port{Port: 8082, Absent: true})},
	}
	host := newHosts(t)
	for i := range cases {
		cases[i].Host = host
	}
	taskstest.ConformInTurn(t, cases...)
	h := host(t, "dash")
	t.Run("a link of another user", func(t *testing.T) { foreignLink(t, h) })
	t.Run("without tools", func(t *testing.T) { withoutTools(t, h) })
	t.Run("restorecon fails", func(t *testing.T) { restoreconFails(t, h) })
	t.Run("module", func(t *testing.T) { moduleLife(t, h) })
	t.Run("renamed boolean", func(t *testing.T) { renamedBoolean(t, h) })
	t.Run("in a container", func(t *testing.T) { inContainer(t, h) })
}

func renamedBoolean(t *testing.T, h *taskstest.Host) {
	must(t, h.Run("echo 'allow_toys toys_play' >/etc/selinux/toys/booleans.subs_dist && /usr/sbin/setsebool -N -P allow_toys on").Err())
	if got := h.Run(Boolean{Name: "allow_toys"}.Probe()).Stdout; got != "enabled\nnow 0\nboot 1\n" {
		t.Errorf("the probe printed %q, want the values of toys_play", got)
	}
}

func moduleLife(t *testing.T, h *taskstest.Host) {
	h.Shell.Env = append(h.Shell.Env, "hrun_state=/var/lib/hrun")
	m := Module{Name: "games", CIL: `(filecon "/srv(/.*)?" any (system_u object_r toys_t ((s0) (s0))))`, Relabel: []string{"/srv", "/none"}}
	for _, step := range []struct {
		before sh.Script
		was    string
	}{
		{":", "absent"},
		{"semodule -d games", "disabled"},
		{"echo '(type games_t)' >/games.cil && semodule -i /games.cil", "different"},
	} {
		must(t, h.Run(step.before).Err())
		c, r := h.Apply(m)
		if left, err := h.Plan(m); c.Empty() || c.Steps[0].Was != step.was || r.Err() != nil || err != nil || !left.Empty() {
			t.Fatalf("%s: planned %s%v; then %s%v", step.was, taskstest.Differences(c), r.Err(), taskstest.Differences(left), err)
		}
	}
	if r := h.Run("stat -c %C /srv/.keep"); !strings.Contains(r.Stdout, ":toys_t:") {
		t.Errorf("not relabeled: %+v", r)
	}
	m.CIL = "(allow nothing_t self (file (read)))"
	if _, r := h.Apply(m); r.Status == 0 {
		t.Error("an invalid module was accepted")
	}
}

func foreignLink(t *testing.T, h *taskstest.Host) {
	must(t, h.Run("ln -s ../opt/toys/file /srv/theirs && chown -h 4:4 /srv/theirs").Err())
	if r := h.Run(Label{Path: "/srv/theirs", Type: "toys_t"}.Probe()); r.Status == 0 || !strings.Contains(r.Stderr, "/srv/theirs is a link that ") {
		t.Errorf("status %d, %s%s", r.Status, r.Stdout, r.Stderr)
	}
}

// An earlier task may install the tools, so their absence is not final.
func withoutTools(t *testing.T, h *taskstest.Host) {
	for want, task := range map[string]tasks.Task{
		"setsebool(8) is not installed; install the package policycoreutils first":             Boolean{Name: "toys_play", On: true},
		"restorecon(8) is not installed; install the package policycoreutils first":            Label{Path: "/opt/old", Type: "toys_t"},
		"semanage(8) is not installed; install the package policycoreutils-python-utils first": Port{Port: 80, Type: "toys_port_t"},
	} {
		r := h.Run("PATH=/usr/bin\n" + task.Probe())
		_, err := task.Plan(r.Stdout)
		if final := (*tasks.FinalError)(nil); r.Status != 0 || err == nil || errors.As(err, &final) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q; %+v", task, err, want, r)
		}
	}
}

// That is "could not look", but not for what is not there.
func restoreconFails(t *testing.T, h *taskstest.Host) {
	const fails = "restorecon() { echo broken >&2; return 255; }\n"
	if r := h.Run(fails + Label{Path: "/opt/old", Type: "toys_t"}.Probe()); r.Status == 0 || r.Stderr != "broken\n" {
		t.Errorf("%+v", r)
	}
	if r := h.Run(fails + Label{Path: "/none/my.app", Type: "toys_t"}.Probe()); r.Status != 0 || r.Stdout != "enabled\nrule /none/my\\.app(/.*)?\n" {
		t.Errorf("%+v", r)
	}
}

// A container may find the files of the kernel, but the tools do nothing there.
func inContainer(t *testing.T, h *taskstest.Host) {
	const mounts = "mount -t tmpfs none /proc && echo 'selinuxfs /sys/fs/selinux selinuxfs ro,relatime 0 0' >/proc/mounts || exit\n"
	if r := h.Run(mounts + sh.Subshell(Boolean{Name: "toys_play"}.Probe())); r.Stdout != "disabled\n" || r.Status != 0 {
		t.Errorf("%+v", r)
	}
}
