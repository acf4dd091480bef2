package builtin

// defaultTexts describes the defaults that a recipe's WithDefaults cannot show: those that
// depend on the inventory or on other parameters, and those of list items.
func defaultTexts(recipe string) map[string]string {
	return map[string]map[string]string{
		"hapx": {
			"failover.standby":        "5s plus pacemaker.grace",
			"failover.crash":          "12s plus grace, plus 3s with an arbiter",
			"upgrade.outage":          "5s plus pacemaker.grace",
			"failover.path":           "the stats page",
			"group":                   "hapx, or the instance's name",
			"addresses[].nic":         "same as nic",
			"kubeadm.port":            "that of the first frontend",
			"auth_key":                "generated",
			"node_ids":                "position in the group",
			"ssh_ca":                  "each node's hrun_ssh_ca",
			"corosync.two_node":       "true with 2 nodes and no arbiter",
			"corosync.wait_for_all":   "same as two_node",
			"proxy.stats.password":    "admin",
			"pacemaker.quorum_policy": "stop with 3+ votes, else ignore",
			"pacemaker.grace":         "2s with 3+ votes and no fencing",
			"verify.from":             "the bastion or control node",
			"failover.from":           "the bastion or control node",
			"upgrade.from":            "the bastion or control node",
		},
		"vrrp": {
			"failover.path":             "the stats page, if enabled",
			"group":                     "vrrp, or the instance's name",
			"addresses[].nic":           "same as nic",
			"peer_nic":                  "same as nic",
			"kubeadm.group":             "same as group",
			"auth":                      "generated",
			"router.scripts[].interval": "2s",
			"router.scripts[].timeout":  "2s",
			"router.scripts[].fall":     "2",
			"router.scripts[].rise":     "2",
			"proxy.bind":                "all addresses, on vrrp.port",
			"proxy.stats.bind":          "all addresses, on port 32700",
			"proxy.no_resolvers":        "true without nameservers",
			"proxy.no_stats":            "true without stats.password",
			"verify.from":               "the bastion or control node",
			"failover.from":             "the bastion or control node",
		},
		"vm": {
			"provider":        "nspawn for a new lab",
			"networks[].kind": "internal",
			"machine.start":   "true",
			"machine.image":   "depends on the provider",
			"machine.macs":    "derived from the names",
			"machine.keys":    "1",
		},
		"busybox": {
			"domain":                "vm.domain",
			"nic":                   "vm.nic",
			"lab":                   "vm.lab",
			"dhcp.lease":            "12h",
			"dhcp.leases[].address": "looked up by name",
			"home":                  "/home/USER or /root",
			"sources":               "the bastion's addresses, if possible",
		},
	}[recipe]
}
