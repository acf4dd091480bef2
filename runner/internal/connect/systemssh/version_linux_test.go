package systemssh

import (
	"testing"

	"github.com/hrun-dev/hrun/inventory"
)

func TestOldSSHGetsOneWarning(t *testing.T) {
	for said, want := range map[string]int{"OpenSSH_7.9p1": 1, "OpenSSH_8.4p1 Debian-5": 1, "OpenSSH_8.5p1": 0, "OpenSSH_10.0p2": 0, "usage": 0} {
		dir := t.TempDir()
		script(t, dir, `printf '#!/bin/sh\necho `+said+` >&2' >ssh; chmod +x ssh`)
		d, h := newDialer(), inventory.Host{Connection: inventory.Connection{SSHProgram: dir + "/ssh"}}
		got := append(d.Outdated(t.Context(), h), d.Outdated(t.Context(), h)...)
		if len(got) != want {
			t.Errorf("%s: got %q", said, got)
		}
	}
}
