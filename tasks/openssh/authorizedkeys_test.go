package openssh

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const keysFile = ".ssh/authorized_keys"

func authorized(a AuthorizedKeys) func(string) tasks.Task {
	return func(root string) tasks.Task {
		mine := a
		mine.User, mine.home = "root", root
		return mine
	}
}

var hostile = AuthorizedKeys{Keys: []string{one + ` it's "$HOME" -x` + " `x`", two}, Options: []string{`command="/bin/echo \"it's $x\" a b"`, "no-pty"}}

func TestAuthorizedKeysConform(t *testing.T) {
	testenv.NeedRoot(t)
	both := AuthorizedKeys{Keys: []string{one + " a@b", two}}
	networks := AuthorizedKeys{Keys: []string{`from="192.0.2.0/24" ` + one, `no-x11-forwarding,from="10.0.0.0/8" ` + one, one}, Options: []string{"no-pty"}}
	text := "# mine\n\n" + one + " a@b\n" + two + " c d\nnot a key\n" + curve
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "no directory", Task: authorized(both), Setup: home(nil)},
		taskstest.Case{Name: "no file", Task: authorized(both), Setup: home(map[string]string{".ssh/x": ""})},
		taskstest.Case{Name: "other keys", Task: authorized(both), Setup: home(map[string]string{keysFile: curve + " x"})},
		taskstest.Case{Name: "in sync", Task: authorized(both), Setup: home(map[string]string{keysFile: text}), InSync: true},
		taskstest.Case{Name: "no line feed at the end", Task: authorized(AuthorizedKeys{Keys: []string{one}}), Setup: home(map[string]string{keysFile: one}), InSync: true},
		taskstest.Case{Name: "exclusive", Task: authorized(AuthorizedKeys{Keys: both.Keys, Exclusive: true}), Setup: home(map[string]string{keysFile: text})},
		taskstest.Case{Name: "exclusive in sync", Task: authorized(AuthorizedKeys{Keys: both.Keys, Exclusive: true}),
			Setup: home(map[string]string{keysFile: "# mine\n" + one + " a@b\n" + two + "\n"}), InSync: true},
		taskstest.Case{Name: "none", Task: authorized(AuthorizedKeys{Exclusive: true}), Setup: home(map[string]string{keysFile: text})},
		taskstest.Case{Name: "none at all", Task: authorized(AuthorizedKeys{Exclusive: true}), Setup: home(nil), InSync: true},
		taskstest.Case{Name: "unwanted", Task: authorized(AuthorizedKeys{Absent: []string{curve}}), Setup: home(map[string]string{keysFile: text})},
		taskstest.Case{Name: "twice", Task: authorized(both), Setup: home(map[string]string{keysFile: one + " a@b\nno-pty " + one + "\n" + two})},
		taskstest.Case{Name: "hostile", Task: authorized(hostile), Setup: home(map[string]string{keysFile: "no-pty " + two + " it's\n"})},
		taskstest.Case{Name: "unwanted in the second file", Task: authorized(AuthorizedKeys{Absent: []string{two}}), Setup: home(map[string]string{keysFile + "2": text + "\nx"})},
		taskstest.Case{Name: "others in the second file", Task: authorized(AuthorizedKeys{Keys: both.Keys, Exclusive: true}),
			Setup: home(map[string]string{keysFile: one + " a@b\n" + two, keysFile + "2": curve})},
		taskstest.Case{Name: "without its options in the second file", Task: authorized(AuthorizedKeys{Keys: []string{"no-pty " + one}}),
			Setup: home(map[string]string{keysFile: "no-pty " + one, keysFile + "2": one})},
		taskstest.Case{Name: "second file is a link to the first", Task: authorized(both), InSync: true,
			Setup: then(home(map[string]string{keysFile: text}), link("authorized_keys", keysFile+"2"))},
		taskstest.Case{Name: "one key for two networks", Task: authorized(networks), Setup: home(map[string]string{keysFile: one + " a@b\n" + two})},
		taskstest.Case{Name: "one key for two networks, in sync", Task: authorized(networks), InSync: true,
			Setup: home(map[string]string{keysFile: networks.Keys[0] + " a\n" + two + "\n" + networks.Keys[1] + "\nno-pty " + one + " b\n"})},
		taskstest.Case{Name: "modes", Task: authorized(both), Setup: then(home(map[string]string{keysFile: text}), mode(keysFile, 0o664), mode(".ssh", 0o775))},
		taskstest.Case{Name: "home that sshd does not trust", Task: authorized(both), Setup: then(home(nil), mode(".", 0o757)), Refused: "StrictModes"},
		taskstest.Case{Name: "home of a private group", Task: authorized(both), Setup: then(home(nil), mode(".", 0o775))},
		taskstest.Case{Name: "home of a shared group", Task: authorized(both), Setup: then(home(nil), mode(".", 0o775)), Prepare: `chgrp 1 "$ROOT"`, Refused: "StrictModes"},
		taskstest.Case{Name: "revoked in any home", Task: authorized(AuthorizedKeys{Absent: []string{one}}), Setup: then(home(map[string]string{keysFile: text}), mode(".", 0o777))},
		taskstest.Case{Name: "directory is a link", Task: authorized(both), Setup: then(home(map[string]string{"x/y": ""}), link("x", ".ssh")), Refused: "~/.ssh is a link"},
		taskstest.Case{Name: "file is a link", Task: authorized(both), Setup: then(home(map[string]string{".ssh/x": text}), link("x", keysFile)), Refused: "authorized_keys is a link"},
		taskstest.Case{Name: "file is a directory", Task: authorized(both), Setup: home(map[string]string{keysFile + "/x": ""}), Refused: "is a directory of root"},
		taskstest.Case{Name: "no such user", Setup: home(nil), Refused: "there is no user nosuchuser",
			Task: func(string) tasks.Task { return AuthorizedKeys{User: "nosuchuser", Keys: both.Keys} }},
		taskstest.Case{Name: "no such user, no key", InSync: true,
			Task: func(string) tasks.Task { return AuthorizedKeys{User: "nosuchuser", Absent: both.Keys} }},
		taskstest.Case{Name: "no home, no key", InSync: true, Task: func(root string) tasks.Task {
			return AuthorizedKeys{User: "root", Exclusive: true, home: root + "/none"}
		}},
	)
}

// daemon is a user that every system has; the test becomes it.
func daemon(t *testing.T, kind string) (*taskstest.Host, AuthorizedKeys) {
	t.Helper()
	h := taskstest.NewHost(t, kind, nil)
	for dir := h.Root; dir != os.TempDir() && dir != "/"; dir = dir[:strings.LastIndexByte(dir, '/')] {
		if err := os.Chmod(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	home(map[string]string{"home/.ssh/authorized_keys": two + "\n", "precious/authorized_keys": "kept"})(t, h.Root)
	for _, path := range []string{"/home", "/home/.ssh", "/home/.ssh/authorized_keys"} {
		if err := os.Chown(h.Root+path, 1, 1); err != nil {
			t.Fatal(err)
		}
	}
	return h, AuthorizedKeys{User: "daemon", Keys: []string{one}, home: h.Root + "/home"}
}

func TestWrittenAsTheUser(t *testing.T) {
	testenv.NeedRoot(t)
	for _, kind := range taskstest.Kinds() { // by setpriv(1), and by su(1)
		h, task := daemon(t, kind)
		if _, r := h.Apply(task); r.Err() != nil {
			t.Fatal(r.Err())
		}
		out, err := exec.Command("stat", "-c", "%U %a", h.Root+"/home/.ssh/authorized_keys").Output()
		if err != nil || string(out) != "daemon 600\n" {
			t.Errorf("%s: the file is %q, %v", kind, out, err)
		}
		if c, err := h.Plan(task); err != nil || !c.Empty() {
			t.Errorf("%s: still to do: %v, %v", kind, c, err)
		}
	}
}

// The user puts a link to what only root may change in place of the directory
// just after the probe. The apply scripts follow it, with no more rights than the
// user has.
func TestDirectorySwappedForALink(t *testing.T) {
	testenv.NeedRoot(t)
	for _, kind := range []string{"dash", "ash"} {
		h, task := daemon(t, kind)
		if err := os.Chmod(h.Root+"/home/.ssh", 0o755); err != nil { // one more step
			t.Fatal(err)
		}
		c, err := h.Plan(task)
		if err != nil || len(c.Steps) != 2 {
			t.Fatalf("planned %v, %v", c, err)
		}
		if err := os.Rename(h.Root+"/home/.ssh", h.Root+"/home/old"); err != nil {
			t.Fatal(err)
		}
		link("ROOT/precious", "home/.ssh")(t, h.Root)
		for _, s := range c.Steps {
			if r := h.Run(s.Do); r.Status == 0 {
				t.Errorf("%s: %s is done", kind, s.Field)
			}
		}
		body, err := os.ReadFile(h.Root + "/precious/authorized_keys")
		info, statErr := os.Stat(h.Root + "/precious")
		if err != nil || statErr != nil || string(body) != "kept" || info.Mode().Perm() != 0o700 {
			t.Errorf("%s: precious became %q, %v, %v, %v", kind, body, info, err, statErr)
		}
	}
}

// A file that the user may not read is not shown in the output.
func TestSecretsOfOthersAreNotRead(t *testing.T) {
	testenv.NeedRoot(t)
	h, task := daemon(t, "dash")
	if err := os.Remove(h.Root + "/home/.ssh/authorized_keys"); err != nil {
		t.Fatal(err)
	}
	if err := os.Link(h.Root+"/precious/authorized_keys", h.Root+"/home/.ssh/authorized_keys"); err != nil {
		t.Fatal(err)
	}
	var unsafe *UnsafeError
	if _, err := h.Plan(task); !errors.As(err, &unsafe) || strings.Contains(h.Probe(task), "kept") {
		t.Errorf("planned with %v on %q", err, h.Probe(task))
	}
}

// ssh-keygen reads what the task has written.
func TestOpenSSHReadsIt(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ssh-keygen")
	h := taskstest.NewHost(t, "dash", nil)
	home(nil)(t, h.Root)
	if _, r := h.Apply(authorized(hostile)(h.Root)); r.Err() != nil {
		t.Fatal(r.Err())
	}
	out, err := exec.Command("ssh-keygen", "-l", "-f", h.Root+"/"+keysFile).CombinedOutput()
	if err != nil || strings.Count(string(out), "(ED25519)") != 2 {
		t.Errorf("ssh-keygen: %s, %v", out, err)
	}
}

// posh knows no operator that is not in POSIX, such as -O.
func TestKeysOnAStrictShell(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "posh")
	h := taskstest.NewHost(t, "dash", map[string]string{"sh": `exec posh "$@"`})
	home(map[string]string{keysFile: curve + " x"})(t, h.Root)
	task := authorized(AuthorizedKeys{Keys: []string{one}})(h.Root)
	if _, r := h.Apply(task); r.Err() != nil {
		t.Fatal(r.Err())
	}
	if left, err := h.Plan(task); err != nil || !left.Empty() {
		t.Errorf("a second plan: %v, %s", err, taskstest.Differences(left))
	}
}
