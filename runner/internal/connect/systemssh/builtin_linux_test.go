package systemssh

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

func TestKeyFromOneClientIsUnconfirmedForTheOther(t *testing.T) {
	t.Setenv("SSH_ASKPASS", "")
	for name, programs := range map[string][2]string{"ssh first": {"ssh", ""}, "ssh second": {"", "ssh"}} {
		t.Run(name, func(t *testing.T) {
			first := newSSHD(t).host
			first.Connection.SSHProgram = programs[0]
			second := first
			second.Name = "other"
			second.Connection.SSHProgram = programs[1]
			second.Connection.Become = inventory.Become{Enabled: true, User: "app", Password: "right"}

			d := newDialer()
			d.BuiltIn = &sshx.Dialer{}
			must(t, dial(t, d, first).Close())
			_, err := dial(t, d, second).Shell(t.Context())
			if !errors.As(err, new(*transport.UnknownHostError)) {
				t.Errorf("sudo under the other name: %v", err)
			}

			next := newDialer()
			next.BuiltIn = &sshx.Dialer{}
			connectionOf(t.Context(), t, dial(t, next, second))
		})
	}
}
