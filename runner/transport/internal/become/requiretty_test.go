package become_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

const requireTTY = `(: </dev/tty) 2>/dev/null || {
	echo refused >>$dir/log; echo "sudo: sorry, you must have a tty to run sudo" >&2; exit 1
}
`

func TestRequireTTY(t *testing.T) {
	padding := strings.Repeat("# more than a pipe holds\n", 10_000)
	for password, sudo := range map[inventory.Password]string{"": requireTTY + obey, "right": requireTTY + ask + obey} {
		standIn(t, sudo)
		stdout, stderr, err := run(t, inventory.Become{Enabled: true, User: other, Password: password},
			padding+"(: </dev/tty) 2>/dev/null && echo the shell has a terminal\n"+program)
		works(t, stdout, stderr, err)
	}
}

func TestConnectionRemembersRequireTTY(t *testing.T) {
	dir := standIn(t, requireTTY+obey)
	c, err := local.Dialer{}.Dial(t.Context(), inventory.Host{Connection: inventory.Connection{Become: inventory.Become{Enabled: true, User: other}}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for range 3 {
		s, err := c.Shell(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		_, _ = io.WriteString(s.Stdin, "echo out; exit\n")
		if out, _ := io.ReadAll(s.Stdout); string(out) != "out\n" {
			t.Errorf("the shell printed %q", out)
		}
	}
	if log, _ := os.ReadFile(filepath.Join(dir, "log")); string(log) != "refused\n" {
		t.Errorf("sudo has logged %q", log)
	}
}
