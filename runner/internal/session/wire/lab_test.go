//go:build lab

package wire_test

import (
	"io"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func TestLabUnitsAreAnsweredAsProbed(t *testing.T) {
	containers := containertest.Start(t, "all: {hosts: {node: {}}}", vm.Parameters{})
	containers.Sh("node", `cd /etc/systemd/system &&
printf '[Service]\nExecStart=/bin/true\n[Install]\nAlias=nickname.service\n' | tee disabled.service >'a\x2db.service' &&
ln -s /dev/null masked.service && systemctl daemon-reload &&
mkdir -p /var/lib/pacemaker/cib && echo '<primitive id="x" class="systemd" type="sshd"/>' >/var/lib/pacemaker/cib/cib.xml`)
	var all []tasks.Task
	for _, name := range []string{"ssh", "sshd", "ssh.service", "unknown", "masked", "disabled", "nickname", "systemd-journald", "getty@tty9", "basic.target", `a\x2db`} {
		all = append(all, systemd.Running(name), systemd.Off(name))
	}
	host, _ := containers.Inventory.Host("node")
	conn, err := containers.Options().Dialers.Dial(t.Context(), host)
	must(t, err)
	defer conn.Close()
	shell, err := conn.Shell(t.Context())
	must(t, err)
	s := wire.New(shell, wire.Options{})
	defer s.Close()
	wantAnswered(t, len(all)-2, compare(t, s, all...))

	_, err = io.WriteString(shell.Stdin, "export SYSTEMD_OFFLINE=1\n") // systemctl succeeds and prints nothing, as in a chroot
	must(t, err)
	wantAnswered(t, 0, compare(t, s, all[:4]...))
}
