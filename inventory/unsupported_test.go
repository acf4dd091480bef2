package inventory

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/value"
)

// An unsupported setting fails only the hosts that have it, and only if their connection uses it.
func TestUnsupportedSettings(t *testing.T) {
	for vars, want := range map[string]string{
		`ansible_connection=winrm`:                                          `ansible_connection: connection "winrm" is not supported; use ssh, local, docker, podman, chroot, incus, lxd or kubectl`,
		`ansible_connection=community.general.lxc`:                          `ansible_connection: connection "community.general.lxc" is not supported; use ssh, local, docker, podman, chroot, incus, lxd or kubectl`,
		`ansible_user='{{ user }}'`:                                         `ansible_user: 'user' is undefined`,
		`ansible_port='{{ port }}'`:                                         `ansible_port: 'port' is undefined`,
		`ansible_host=192.0.2.1:2222`:                                       `ansible_host: "192.0.2.1:2222" has a port, which belongs in ansible_port`,
		`ansible_private_key_file=~root/k`:                                  `ansible_private_key_file: ~root/k: only ~/ is expanded, not the home of another user`,
		`ansible_private_key_file=${NO_KEY}`:                                `ansible_private_key_file: ${NO_KEY} is not set in the environment`,
		`ansible_ssh_extra_args='-Z'`:                                       `ansible_ssh_extra_args: ssh option -Z is not supported`,
		`ansible_ssh_extra_args='-o ProxyJmp=x'`:                            `ansible_ssh_extra_args: unknown ssh option "ProxyJmp"`,
		`ansible_become=true ansible_become_method=pbrun`:                   `ansible_become_method: method "pbrun" is not supported; use sudo, su or doas`,
		`ansible_become=true ansible_sudo_pass='{{ p }}'`:                   `ansible_sudo_pass: 'p' is undefined`,
		`ansible_become=true ansible_become_password="{'file': '~bob/pw'}"`: `ansible_become_password: file: ~bob/pw: only ~/ is expanded, not the home of another user`,
		`ansible_become='{{ b }}' ansible_connection=local`:                 `ansible_become: 'b' is undefined`,
		`ansible_become_method=enable ansible_sudo_user='{{ u }}'`:          ``, // nobody becomes anyone
		`ansible_connection=local ansible_host='{{ ip }}'`:                  ``,
	} {
		inv, err := readAt("/inv", "other\nhost "+vars)
		if err != nil {
			t.Errorf("%s: %v", vars, err)
			continue
		}
		other, _ := inv.Host("other")
		if _, err := other.WithPasswords(); err != nil {
			t.Errorf("%s: of another host: %v", vars, err)
		}
		host, _ := inv.Host("host")
		got := ""
		if _, err := host.WithPasswords(); err != nil {
			got = err.Error()
		}
		if want != "" {
			want = "/inv/hosts:2: " + want
		}
		if got != want {
			t.Errorf("%s: %s\nwant %s", vars, got, want)
		}
	}
}

// A vault password is needed only for the hosts that have something encrypted.
func TestUnsupportedVault(t *testing.T) {
	d := newDraft()
	d.readGroups([]byte("web:\n  hosts:\n    a: {ansible_user: !vault \"$ANSIBLE_VAULT;1.1;AES256\\n36310a36310a3631\"}\n    b:\n"), value.Place{File: "hosts.yml"})
	inv, err := d.assemble("")
	if err != nil {
		t.Fatal(err)
	}
	a, _ := inv.Host("a")
	if _, err := a.WithPasswords(); !errors.Is(err, value.ErrNoVaultPassword) || !strings.HasPrefix(err.Error(), "hosts.yml:3: ansible_user: ") {
		t.Errorf("got %v", err)
	}
	b, _ := inv.Host("b")
	if _, err := b.WithPasswords(); err != nil {
		t.Errorf("of the other host: %v", err)
	}
}

// An unsupported host cannot be a bastion, and no recipe treats it as reachable by its name.
func TestUnsupportedBastion(t *testing.T) {
	inv, err := readAt("/inv", "bad ansible_host='{{ ip }}' ansible_become=true ansible_become_method=pbrun\nbehind hrun_via=bad\n")
	if err != nil {
		t.Fatal(err)
	}
	want := "/inv/hosts:1: ansible_host: 'ip' is undefined (on bastion bad)"
	behind, _ := inv.Host("behind")
	if _, err := behind.WithPasswords(); err == nil || err.Error() != want {
		t.Errorf("%v\nwant %s", err, want)
	}
	if err := behind.Supported(); err == nil || err.Error() != want {
		t.Errorf("%v\nwant %s", err, want)
	}
	if bad, _ := inv.Host("bad"); bad.Connection.Address != "{{ ip }}" {
		t.Errorf("its address is %q", bad.Connection.Address)
	}
	if inv, err = inv.WithExtra("ansible_host=192.0.2.1"); err != nil {
		t.Fatal(err)
	}
	behind, _ = inv.Host("behind")
	if _, err := behind.WithPasswords(); err != nil {
		t.Errorf("with an address: %v", err)
	}
}
