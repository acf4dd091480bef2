package vrrp_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/firewall"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSecurityParameters(t *testing.T) {
	inv := recipestest.Inventory(t, `
vrrp:
  hosts: {lb1: {hrun_address: 192.168.1.9/24}, lb2: {hrun_address: 192.168.1.10/24}}
  vars: {ansible_user: debian, hrun_ssh_ca: ssh-ca, sshca_groups: [test]}
`)
	stats := func(password string) vrrp.Recipe {
		return vrrp.Recipe{Proxy: haproxy.Proxy{Stats: haproxy.Stats{Password: sh.NewSecret(password)}}}
	}
	filtered := vrrp.Recipe{Port: 8443, Firewall: firewall.Parameters{Enabled: new(true)}}
	for name, c := range map[string]struct {
		recipe    vrrp.Recipe
		want, not string
	}{
		"sshd left alone":  {vrrp.Recipe{}, "does not apply sshca_groups", "/etc/ssh"},
		"sshd configured":  {vrrp.Recipe{TrustCA: true}, "AuthorizedPrincipalsFile", "does not apply"},
		"default password": {stats("admin"), "the default password", "nftables"},
		"own password":     {stats("hunter22"), "haproxy.cfg", "the default password"},
		"VRRP":             {filtered, "ip saddr 192.168.1.0/24 meta l4proto 112 accept", "5405"},
		"ports":            {filtered, "tcp dport { 8443 } accept", "32700"},
		"preflight":        {filtered, "the firewall lets hrun in", "failed"},
	} {
		play := recipestest.Build(t, inv, c.recipe)
		got := strings.Join(play.Warnings, "\n") + recipestest.Outline(play.Stages[0].Hosts[0]) + recipestest.Simulate(t, play).Check()
		if !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
			t.Errorf("%s: want %q and no %q:\n%s", name, c.want, c.not, got)
		}
	}
}
