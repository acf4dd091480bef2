package openssh

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// login logs in with a key to a real sshd, which reads the scratch host's files and talks to ssh over
// a pipe. It returns the output of both.
func login(t *testing.T, h *taskstest.Host) string {
	t.Helper()
	testenv.NeedPrograms(t, "ssh")
	files := h.Root + "/" + keysFile
	server := "/usr/sbin/sshd -i -f /dev/null -h " + h.Root + "/key -o StrictModes=no -o 'AuthorizedKeysFile=" + files + " " + files + "2'"
	cmd := exec.Command("ssh", "-F", "none", "-i", h.Root+"/key", "-o", "IdentitiesOnly=yes", "-o", "BatchMode=yes", "-o", "LogLevel=ERROR",
		"-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-o", "ProxyCommand="+server, "root@scratch", "echo in")
	out, _ := cmd.CombinedOutput() // which says also that there was no way in
	return strings.TrimSpace(string(out))
}

// The real sshd must behave as the task promises. It reads a second file, and tries the next line if
// one does not match the client.
func TestLogin(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "/usr/sbin/sshd", "ssh-keygen")
	if err := os.MkdirAll("/run/sshd", 0o755); err != nil { // sshd wants it
		t.Fatal(err)
	}
	h := taskstest.NewHost(t, "dash", nil)
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", h.Root+"/key").CombinedOutput(); err != nil {
		t.Fatal(string(out), err)
	}
	public, err := os.ReadFile(h.Root + "/key.pub")
	if err != nil {
		t.Fatal(err)
	}
	mine := strings.TrimSpace(string(public))
	home(map[string]string{keysFile + "2": mine})(t, h.Root)
	if got := login(t, h); got != "in" {
		t.Fatalf("by the second file: %s", got)
	}
	for want, task := range map[string]AuthorizedKeys{
		"only this":         {Keys: []string{`from="192.0.2.1" ` + mine, `command="echo only this" ` + mine}},
		"Permission denied": {Absent: []string{mine}},
	} {
		if _, r := h.Apply(authorized(task)(h.Root)); r.Err() != nil {
			t.Fatal(r.Err())
		}
		if got := login(t, h); !strings.Contains(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
