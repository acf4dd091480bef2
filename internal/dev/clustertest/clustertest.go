// Package clustertest has the lab tests that hapx and vrrp share. Each finds the cluster converged,
// and leaves it so.
package clustertest

// ProxyProcesses are the arguments with which pgrep and pkill select haproxy's master and workers,
// but not its resource agent.
const ProxyProcesses = `-f '^[^ ]*haproxy .*-p /'`
