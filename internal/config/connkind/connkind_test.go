package connkind

import (
	"strings"
	"testing"
)

func TestNamesOfPlugins(t *testing.T) {
	for name, want := range map[string]string{
		"": "ssh", "ansible.builtin.paramiko_ssh": "ssh", "community.general.lxd": "lxd", "kubernetes.core.kubectl": "kubectl",
		"winrm": "", "lxc": "", "other.collection.docker": "",
	} {
		if got, err := Of(name).Name, Unsupported(name); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", name, got, err, want)
		}
	}
	for _, k := range All() {
		if !strings.Contains(Listed, k.Name) {
			t.Errorf("messages do not list %s", k.Name)
		}
	}
}
