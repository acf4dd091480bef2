package inventory

import (
	"os"
	"path/filepath"
	"testing"
)

func TestExtraLoginIsNotThatOfAProxyJump(t *testing.T) {
	file := filepath.Join(t.TempDir(), "hosts")
	err := os.WriteFile(file, []byte(`
lb1
lb2 ansible_user=ops ansible_port=2200
gate ansible_user=ops
web1 ansible_ssh_common_args='-o ProxyJump=lb1'
web2 ansible_ssh_common_args='-J lb2'
web3 hrun_via=gate
`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	inv, err := Sources{Extra: []string{"ansible_user=bob", "ansible_user=carol ansible_port=2222"}}.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]Connection{"lb1": {}, "lb2": {User: "ops", Port: 2200}, "gate": {User: "carol", Port: 2222}} {
		if got, _ := inv.Bastion(name); got.Connection.User != want.User || got.Connection.Port != want.Port {
			t.Errorf("the bastion %s has the user %q and the port %d", name, got.Connection.User, got.Connection.Port)
		}
		if target, _ := inv.Host(name); target.Connection.User != "carol" {
			t.Errorf("the host %s has the user %q", name, target.Connection.User)
		}
	}
}
