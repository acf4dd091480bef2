package inventory_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
)

func TestInventoryPlugins(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	dir := t.TempDir()
	for name, text := range map[string]string{
		"inventory_plugins/counted.py": `from ansible.plugins.inventory import BaseInventoryPlugin

DOCUMENTATION = "name: counted"


class InventoryModule(BaseInventoryPlugin):
    NAME = "counted"

    def parse(self, inventory, loader, path, cache=True):
        for n in range(loader.load_from_file(path)["count"]):
            inventory.add_host("node%d" % n)
            inventory.set_variable("node%d" % n, "rack", "r%d" % n)
`,
		"hosts/1.yml": "web: {hosts: {web1: {rack: r0, ansible_host: 192.0.2.1}}}",
		"hosts/2.yml": "{plugin: counted, count: 2}",
		"hosts/3.yml": "{plugin: constructed, keyed_groups: [{key: rack, prefix: in}], compose: {ansible_port: 2222}}",
		"unknown.yml": "plugin: no_such_plugin",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	inv, err := inventory.Sources{PlayDirs: []string{dir}}.Load(dir + "/hosts")
	if err != nil {
		t.Fatal(err)
	}
	var inRack []string
	for _, h := range inv.Hosts() {
		if slices.Contains(h.Groups, "in_r0") && h.Connection.Port == 2222 {
			inRack = append(inRack, h.Name+h.Connection.Address)
		}
	}
	slices.Sort(inRack)
	if len(inv.Hosts()) != 3 || !slices.Equal(inRack, []string{"node0", "web1192.0.2.1"}) {
		t.Errorf("of %d hosts, %v are in the rack", len(inv.Hosts()), inRack)
	}

	if unused := inv.Unused().Names(); slices.Contains(unused, "rack") {
		t.Errorf("the unused variables are %v, although a plugin has read rack", unused)
	}

	if _, err := inventory.Load(dir + "/unknown.yml"); err == nil || !strings.Contains(err.Error(), "no_such_plugin has failed") {
		t.Errorf("an unknown plugin gives %v", err)
	}
	if _, err := inventory.Parse("a.yml", []byte("plugin: constructed")); err == nil || !strings.Contains(err.Error(), "only be configured in a file") {
		t.Errorf("an untrusted inventory gives %v", err)
	}
	t.Setenv("PATH", "")
	if _, err := inventory.Load(dir + "/hosts/2.yml"); err == nil || !strings.Contains(err.Error(), "counted needs ansible-core") {
		t.Errorf("without Ansible, the error is %v", err)
	}
}
