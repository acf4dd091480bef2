package accessfile

import "testing"

func TestServiceOf(t *testing.T) {
	for path, want := range map[string]Service{
		"/etc/ssh/sshd_config.d/port.conf":               SSHD,
		"/etc/systemd/system/ssh.socket.d/port.conf":     SSHD,
		"/etc/nftables.d/ssh.nft":                        Firewall,
		"/etc/systemd/system/nftables-hrun-ip-a.service": Firewall,
		"/etc/sysconfig/network":                         Network,
		"/etc/ssh/ssh_config":                            "",
		"/etc/systemd/system/sshguard.service":           "",
		"/etc/networks":                                  "",
	} {
		if got := ServiceOf(path); got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
}
