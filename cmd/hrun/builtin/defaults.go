package builtin

// defaultTexts describes the defaults that neither a recipe's WithDefaults nor the field's
// comment gives correctly: the value depends on other parameters, or the comment belongs
// to a type that several recipes share.
func defaultTexts(recipe string) map[string]string {
	return map[string]map[string]string{
		"hapx": {
			"cluster":              "haproxy-cluster, or the instance's name",
			"group":                "hapx, or the instance's name",
			"device.timeout":       "corosync.token, but at least 2s and at most device.sync_timeout",
			"device.sync_timeout":  "device.timeout plus 2s, at most 2m",
			"failover.standby":     "5s plus pacemaker.grace",
			"failover.crash":       "12s plus pacemaker.grace, plus 3s with an arbiter",
			"upgrade.outage":       "5s plus pacemaker.grace",
			"proxy.stats.password": "admin",
		},
		"vrrp": {
			"group":                "vrrp, or the instance's name",
			"port":                 "6443, or without a main frontend, that of the first one on the VIP",
			"kubeadm.group":        "same as group",
			"proxy.bind":           "all addresses, on vrrp.port",
			"proxy.nameservers":    "none",
			"proxy.no_resolvers":   "true without nameservers",
			"proxy.no_stats":       "true without stats.password",
			"proxy.stats.bind":     "all addresses, on port 32700",
			"proxy.stats.password": "none",
		},
	}[recipe]
}
