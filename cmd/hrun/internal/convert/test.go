package convert

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
)

// sampleFacts are those of the simulated host.
const sampleFacts = `{
	"os_family": "Debian", "distribution": "Debian", "distribution_release": "bookworm",
	"distribution_version": "12.5", "distribution_major_version": "12", "lsb": {"id": "Debian", "codename": "bookworm"},
	"system": "Linux", "kernel": "6.1.0", "architecture": "x86_64", "machine": "x86_64", "pkg_mgr": "apt", "service_mgr": "systemd",
	"virtualization_type": "kvm", "virtualization_role": "guest", "processor_vcpus": 2, "processor_count": 1, "memtotal_mb": 2048,
	"hostname": "host1", "nodename": "host1", "fqdn": "host1.example.org", "domain": "example.org", "selinux": {"status": "disabled"},
	"default_ipv4": {"address": "192.0.2.1", "interface": "eth0"}, "all_ipv4_addresses": ["192.0.2.1"], "all_ipv6_addresses": []
}`

// samples returns values for the variables that have no default, as the lines of an INI inventory.
func (u *unit) samples() (lines string) {
	for _, v := range u.variables {
		if v.written == nil && !v.fact && !v.assigned && !v.Pointer() && u.isTyped(v) && (v.specified || slices.Contains(u.log.reads, v.Name)) {
			lines += v.Name + "=" + map[shape.Kind]string{shape.Text: "example", shape.Int: "1", shape.Bool: "True", shape.Mode: "0644", shape.List: "[]", shape.Struct: "{}"}[v.Type.Kind] + "\n"
		}
	}
	return lines
}

// test returns a unit test that applies a recipe, given as code, to a simulated host.
func test(name, inventory, recipe, declarations string) string {
	return fmt.Sprintf(`const facts = %s

%s
// Test%s applies the %[3]s to a simulated host on which nothing is in place yet.
func Test%[3]s(t *testing.T) {
	inv := recipestest.Inventory(t, %s)
	known := recipes.Facts{"host1": {"ansible_facts": facts}}
	world := recipestest.Simulate(t, recipestest.BuildKnowing(t, known, inv, %s))
	if out := world.Apply(); strings.Contains(out, ": failed") {
		t.Errorf("a task has failed:\n%%s", out)
	}
	if pending := world.Pending("host1"); len(pending) > 0 {
		t.Errorf("handlers are still pending: %%q", pending)
	}
}
`, "`"+sampleFacts+"`", declarations, name, gocode.String(inventory), recipe)
}

func (u *unit) roleTest() string {
	inventory := "host1\n"
	if samples := u.samples(); samples != "" {
		inventory += "[all:vars]\n" + samples
	}
	return test("Role", inventory, "site{}", "type site struct{}\n\nfunc (site) Build(p *recipes.Play) error { return p.On(\"all\", Defaults()) }\n")
}
