//go:build lab

package vrrp_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
)

// shared turns a test of both recipes into a part. Its clients need the stats page.
func shared(test func(clustertest.Cluster, *testing.T)) func(*testing.T, pairOf) {
	return func(t *testing.T, l pairOf) {
		const without, with = "      proxy:\n", "      proxy:\n        stats: {user: admin, password: of-the-lab}\n"
		l.Edit(t, without, with)
		l.Apply(t, "vrrp")
		test(clustertest.Cluster{
			Lab: l.Lab, Recipe: "vrrp", Nodes: [2]string{"lb1", "lb2"},
			VIP: "192.168.1.100", Page: "http://admin:of-the-lab@192.168.1.100:32700/",
		}, t)
		l.Edit(t, with, without)
		l.Apply(t, "vrrp")
	}
}
