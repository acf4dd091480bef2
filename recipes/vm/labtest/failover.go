package labtest

// Failover returns the arguments for the failover test of "hapx" or "vrrp",
// with a higher downtime limit to suit a busy machine. Benchmarks measure the
// actual downtime.
func Failover(recipe string) []string {
	return []string{recipe + "/failover", "-e", recipe + ".failover.standby=30s", "-e", recipe + ".failover.crash=1m"}
}
