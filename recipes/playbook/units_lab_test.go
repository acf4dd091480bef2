//go:build lab && soak

package playbook_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// units is the Go form of the playbook below.
type units struct{}

func (u units) Build(p *recipes.Play) error {
	p.Stage("units", p.Inventory.Hosts(), u)
	return nil
}

func (units) On(h *recipes.Host) error {
	h.Task(systemd.Running("on"))
	h.Task(systemd.Unit{Name: "off", Boot: systemd.Disabled, State: systemd.Started})
	h.Task(systemd.Unit{Name: "barred", Mask: systemd.Masked})
	return nil
}

func TestSoakLinksThatSystemdHasNotNoticed(t *testing.T) {
	c := containertest.Start(t, "all: {hosts: {a: {}}}", vm.Parameters{})
	file := filepath.Join(t.TempDir(), "site.yml")
	if err := os.WriteFile(file, []byte(`
- hosts: all
  gather_facts: false
  tasks:
    - systemd: {name: "on", enabled: true, state: started}
    - systemd: {name: "off", enabled: false, state: started}
    - systemd: {name: barred, masked: true}
`), 0o600); err != nil {
		t.Fatal(err)
	}
	// systemd keeps a unit, and with it the cached state, only while something refers to it.
	c.Sh("a", `cd /lib/systemd/system && for name in on off barred; do
	printf '[Unit]\nAfter=barred.service\n[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' >$name.service
done && systemctl daemon-reload`)

	for _, site := range []recipes.Recipe{playbook.Playbook{Files: []string{file}}, units{}} {
		expect := func(want report.Drift, after sh.Script) {
			t.Helper()
			result, err := runner.New(c.Inventory, c.Options()).Check(t.Context(), site)
			if err != nil || result.Drift() != want {
				t.Errorf("%T after %q: the check finds %s, with error %v; want %s", site, after, result.Drift(), err, want)
			}
		}
		c.Apply(site)
		expect(report.InSync, "")
		for _, drift := range []sh.Script{
			"rm multi-user.target.wants/on.service",
			"ln -s /lib/systemd/system/off.service multi-user.target.wants",
			"rm barred.service",
		} {
			c.Sh("a", "cd /etc/systemd/system && "+drift)
			expect(report.Drifted, drift)
			c.Apply(site)
			expect(report.InSync, drift)
			if got := c.Sh("a", "echo $(systemctl is-enabled on off barred)"); strings.TrimSpace(got) != "enabled disabled masked" {
				t.Errorf("%T after %q: the units are %s", site, drift, got)
			}
		}
	}
}
