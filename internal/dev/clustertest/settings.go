//go:build lab

package clustertest

import "testing"

// OptionalSettings turns on the log file, Debian's error pages and the metrics, and turns them
// off again. The lab must offer rsyslog and logrotate, and have an HTTPS service at c.Page.
func (c Cluster) OptionalSettings(t *testing.T) {
	const login = "admin:of-the-lab"
	settings := `{"` + c.Recipe + `": {"proxy": {"log_file": true, "error_files": {"503": "/etc/haproxy/errors/503.http"},
		"stats": {"password": "of-the-lab", "metrics": true}}}}`
	active, _ := c.roles(t)
	c.lossless(t, "turning the settings on", func() {
		c.Apply(t, c.Recipe, "-e", settings)
		c.Apply(t, c.Recipe, "-e", settings, "--assert-idempotent")
		c.Eventually(t, active, "grep -E 'haproxy.*: "+c.Host(t, "busybox").Address.Addr().String()+":' /var/log/haproxy.log")
	})
	c.On(t, active, "grep 'errorfile 503 /etc/haproxy/errors/503.http' /etc/haproxy/haproxy.cfg")
	metrics := "curl -s -m 30 http://" + c.VIP + ":32700/metrics"
	c.On(t, "busybox", metrics+" -u "+login+" | grep ^haproxy_process_uptime_seconds && "+metrics+" | grep '401 Unauthorized'")
	c.Apply(t, c.Recipe)
}
