package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

func TestInstancesOfTheUpstreamExample(t *testing.T) {
	text, err := os.ReadFile("../../examples/upstream.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const others = `edge:
  hosts: {e1: {hrun_address: 192.0.2.1/24}, e2: {hrun_address: 192.0.2.2/24}}
  vars: {hapx_edge: {vip: 192.0.2.9/24}}
web:
  hosts: {w1: {hrun_address: 192.0.2.3/24}, w2: {hrun_address: 192.0.2.4/24}}
  vars: {vrrp_web: {vip: 192.0.2.8/24, router: {router_id: 9}}}
`
	path := filepath.Join(t.TempDir(), "hosts.yaml")
	if err := os.WriteFile(path, append(text, others...), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		recipes string
		status  int
		want    string
	}{
		{"vm busybox hapx hapx@edge", 0, "busybox\nhapx-node01\nhapx-node02\ne1\ne2\nlocalhost\n"},
		{"recipes/hapx/verify@edge", 0, "e1\ne2\nlocalhost\n"},
		{"hapx/failover@edge hapx/upgrade@edge vrrp/failover@web", 0, "w2\n"},
		{"vrrp@edge", 1, "there is no such instance"},
		{"vm@edge", 64, "the recipe vm has no instances"},
		{"hapx@", 64, "the name of the instance is missing"},
	} {
		var out strings.Builder
		p := cli.Program{Args: append(strings.Fields("apply --list-hosts "+c.recipes), "-i", path), Stdout: &out, Stderr: &out, Recipes: builtin()}
		if status := p.Run(t.Context()); status != c.status || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: exit %d, want %d and %q:\n%s", c.recipes, status, c.status, c.want, &out)
		}
	}
}
