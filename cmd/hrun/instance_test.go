package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// listHosts builds recipes for an inventory, without contacting its hosts.
func listHosts(t *testing.T, inventory, recipes string) (output string, status int) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "hosts.yaml")
	if err := os.WriteFile(path, []byte(inventory), 0o600); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	p := cli.Program{Args: append(strings.Fields("apply --list-hosts "+recipes), "-i", path), Stdout: &out, Stderr: &out, Recipes: builtin.Recipes()}
	status = p.Run(t.Context())
	return out.String(), status
}

func TestUpstreamExample(t *testing.T) {
	text, err := os.ReadFile("../../examples/upstream.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if out, status := listHosts(t, string(text), "busybox hapx"); status != 0 || !strings.Contains(out, "hapx-node02\n") {
		t.Errorf("exit %d:\n%s", status, out)
	}
}

func TestInstances(t *testing.T) {
	const clusters = `edge:
  hosts: {e1: {hrun_address: 192.0.2.1/24}, e2: {hrun_address: 192.0.2.2/24}}
  vars: {hapx_edge: {vip: 192.0.2.9/24}}
web:
  hosts: {w1: {hrun_address: 192.0.2.3/24}, w2: {hrun_address: 192.0.2.4/24}}
  vars: {vrrp_web: {vip: 192.0.2.8/24, router: {router_id: 9}}}
`
	for _, c := range []struct {
		recipes string
		status  int
		want    string
	}{
		{"hapx@edge vrrp@web", 0, "e1\ne2\nw1\nw2\n"},
		{"recipes/hapx/verify@edge", 0, "localhost\ne1\ne2\n"},
		{"hapx/upgrade@edge", 0, "e2\n"},
		{"hapx/failover@edge vrrp/failover@web", 0, "w2\n"},
		{"vrrp@edge", 1, "there is no such instance"},
		{"vm@edge", 64, "the recipe vm has no instances"},
		{"hapx@", 64, "the name of the instance is missing"},
	} {
		if out, status := listHosts(t, clusters, c.recipes); status != c.status || !strings.Contains(out, c.want) {
			t.Errorf("%s: exit %d, want %d and %q:\n%s", c.recipes, status, c.status, c.want, out)
		}
	}
}
