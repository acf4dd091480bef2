package lockout

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

func TestUndoTakesItselfBackWithoutAProcess(t *testing.T) {
	m := newMachine(t)
	m.scope = Undo
	h := m.armed("r")
	m.write("closed-22", "")
	e := m.wantOutcome(m.settle(h), Undone)
	if e.After != nil || m.read("undone") != "r" || m.has("lockout") || m.warnings != nil {
		t.Errorf("%v; undone: %q; warnings: %q", e, m.read("undone"), m.warnings)
	}
}

func TestUndoSaysThatItCannotKeepAProcess(t *testing.T) {
	m := newMachine(t)
	m.scope = Undo
	if err := os.Chmod(m.state, 0o777); err != nil {
		t.Fatal(err)
	}
	remote := m.at(22)
	remote.Connection.Kind = inventory.SSH
	h := m.run("r")
	if err := h.Arm(t.Context(), Change{Login: remote}); err != nil {
		t.Fatal(err)
	}
	if len(m.warnings) != 1 || !strings.Contains(m.warnings[0], "while hrun stays connected: other users can write") {
		t.Errorf("warnings: %q", m.warnings)
	}
	m.write("closed-22", "")
	m.wantOutcome(m.settle(h), Undone)
}

func TestPruneGoesOnIfTheLoginFailsAlready(t *testing.T) {
	m := newMachine(t)
	m.scope = Prune
	m.write("closed-22", "")
	h := m.armed("r")
	if h.Armed() || len(m.warnings) != 1 || !strings.Contains(m.warnings[0], "fails already") {
		t.Errorf("armed: %v; warnings: %q", h.Armed(), m.warnings)
	}
}

func TestKilledUndoIsTakenBackUnlessAnotherRunGetsIn(t *testing.T) {
	for _, want := range []state{kept, undone} {
		t.Run(string(want), func(t *testing.T) {
			m := newMachine(t)
			m.scope = Undo
			h := m.armed("r")
			silence(h)
			if err := m.lock(h.cfg.Sessions); err != nil {
				t.Fatal(err)
			}
			w := h.watchers[0] // gets a process as over SSH, but leaves this machine's firewall and units alone
			if err := w.ask(t.Context(), process{w}.arm(m.at(22).Connection)); err != nil {
				t.Fatal(err)
			}
			h.close()
			h.cfg.Sessions.Close()
			if want == kept {
				if err := m.lock(m.manager()); err != nil {
					t.Fatal(err)
				}
			}
			m.expire("r")
			m.await("the state "+string(want), func() bool { return m.has("lockout/r-1/" + string(want)) })
		})
	}
}

func TestLoginOfTheUndoneRunCounts(t *testing.T) {
	m := newMachine(t)
	m.scope = Undo
	h := m.run("r")
	if err := h.Arm(t.Context(), Change{Login: m.at(2222), Former: []hostrecord.Login{{Port: 22}}}); err != nil {
		t.Fatal(err)
	}
	m.write("closed-2222", "")
	if v := m.settle(h); v.Err != nil || v.Former == nil || v.Former.Port != 22 {
		t.Errorf("%+v", v)
	}
}

func TestFormerLogins(t *testing.T) {
	sudo := inventory.Become{Enabled: true}
	now := inventory.Connection{User: "admin", KeyFiles: []string{"/keys/new"}, Become: sudo}
	for name, c := range map[string]struct {
		recorded hostrecord.Login
		want     []inventory.Connection
	}{
		"the same":                   {hostrecord.Login{User: "admin", KeyFiles: now.KeyFiles}, nil},
		"root needs no sudo":         {hostrecord.Login{User: "root", KeyFiles: now.KeyFiles}, []inventory.Connection{{User: "root", KeyFiles: now.KeyFiles}}},
		"a key elsewhere":            {hostrecord.Login{User: "admin", KeyFiles: []string{"/other/key"}}, nil},
		"a way out of the directory": {hostrecord.Login{User: "admin", KeyFiles: []string{"/keys/../key"}}, nil},
		"a name that is not clean": {
			hostrecord.Login{User: "admin", KeyFiles: []string{"/./keys/old"}},
			[]inventory.Connection{{User: "admin", KeyFiles: []string{"/keys/old"}, Become: sudo}},
		},
		"an older key": {
			hostrecord.Login{User: "admin", KeyFiles: []string{"/keys/old"}},
			[]inventory.Connection{{User: "admin", KeyFiles: []string{"/keys/old"}, Become: sudo}},
		},
	} {
		var got []inventory.Connection
		for _, in := range formerLogins(inventory.Host{Connection: now}, hostrecord.Login{User: now.User}, []hostrecord.Login{c.recorded}) {
			got = append(got, in.Connection)
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAccountOfAnEarlierBatchIsUndoneToo(t *testing.T) {
	m := newMachine(t)
	other := &machine{T: t, state: filepath.Join(m.state, "other")}
	h := m.run("r")
	if err := h.Arm(t.Context(), Change{Login: other.at(22)}); err != nil {
		t.Fatal(err)
	}
	if v := m.settle(h); v.Err != nil {
		t.Fatal(v.Err)
	}
	if err := h.Arm(t.Context(), Change{Login: m.at(22)}); err != nil {
		t.Fatal(err)
	}
	m.write("closed-22", "")
	m.wantOutcome(m.settle(h), Undone)
	if other.read("undone") != "r" {
		t.Errorf("undone: %q", other.read("undone"))
	}
}

func TestOutcomeFollowsWhatWasRestored(t *testing.T) {
	for output, want := range map[string]Outcome{
		"restored /a\nrestarted sshd\npending: to-b\n": Undone,
		"restored /a\nnot restored: b (command)\n":     Partial,
		"restarted sshd\nnot restored: b (command)\n":  Nothing,
	} {
		if got := outcomeOf(output, false); got != want {
			t.Errorf("%q: outcome %d, want %d", output, got, want)
		}
	}
}

func TestPassingFailureDoesNotDropTheLoginTest(t *testing.T) {
	m := newMachine(t)
	m.scope = Undo
	m.dialErrors = map[int64]error{1: io.EOF, 2: io.EOF, 3: transport.ErrLoginRefused}
	if err := m.run("r").Arm(t.Context(), Change{Login: m.at(22)}); err == nil {
		t.Error("the undo goes on after two broken connections")
	}
	if h := m.armed("s"); !h.Armed() || m.warnings != nil {
		t.Errorf("after one refusal: %q", m.warnings)
	}
}

func TestUnloadedFilesAreNamed(t *testing.T) {
	m := newMachine(t)
	m.scope = Prune
	h := m.run("r")
	if err := h.Arm(t.Context(), Change{Login: m.at(22), Paths: []string{"/etc/motd", "/etc/netplan/a.yaml"}}); err != nil {
		t.Fatal(err)
	}
	if v := m.settle(h); v.Err != nil || len(m.warnings) != 1 || !strings.HasSuffix(m.warnings[0], "lock you out: /etc/netplan/a.yaml") {
		t.Errorf("%v; warnings: %q", v.Err, m.warnings)
	}
}

func TestRootOnlyStandsInForAnEarlierUser(t *testing.T) {
	reachedAs := func(id, user string) *watcher {
		in := inventory.Host{Connection: inventory.Connection{User: user}}
		w := &watcher{identity: identity{user: id}, logins: func() []inventory.Host { return []inventory.Host{in} }}
		w.way.Store(&in)
		return w
	}
	for latest, want := range map[string]bool{"root": true, "deploy": false, "third": false} {
		if got := reachedAs("0", "root").standsInFor(reachedAs("7", "deploy"), inventory.Connection{User: latest}); got != want {
			t.Errorf("with the latest login as %s: %v", latest, got)
		}
	}
}

func TestSavedAccountsLastAsLongAsTheRun(t *testing.T) {
	testenv.NeedRoot(t)
	m := newMachine(t)
	m.write("lockout/killed-1/kept", "")
	m.write("lockout/killed-1/accounts/root/shadow", "")
	h := m.armed("r")
	if v := m.settle(h); v.Err != nil || !m.has("lockout/r-1/accounts/root") {
		t.Fatalf("a later batch could not restore root: %+v", v)
	}
	h.close()
	if m.has("lockout/r-1/accounts") || m.has("lockout/killed-1/accounts") {
		t.Error("the accounts stay")
	}
}

func TestWhatGivesAccess(t *testing.T) {
	m := newMachine(t)
	m.write("home/.ssh/authorized_keys", "")
	m.write("new/.ssh/authorized_keys", "")
	for path, want := range map[string]bool{
		"/etc/sysconfig/iptables": true, "/etc/sysconfig/network-scripts/ifcfg-eth0": true, "/etc/sysconfig/crond": false,
		m.state + "/home": true, m.state + "/home/file": false, m.state + "/new": false,
	} {
		script := "dir=$0 lockout_dir=$0 HOME=$0/home\n" + saveHomes + string(hooks()) + `gives_access path "$1"`
		out, err := exec.Command("sh", "-c", script, m.state, path).CombinedOutput()
		if (err == nil) != want {
			t.Errorf("%s: %v: %s", path, err, out)
		}
	}
}
