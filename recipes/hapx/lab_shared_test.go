//go:build lab

package hapx_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
)

func (l lab) shared() clustertest.Cluster {
	return clustertest.Cluster{
		Lab: l.Lab, Recipe: "hapx", Nodes: [2]string{"hapx-node01", "hapx-node02"},
		VIP: "192.168.4.20", Page: "http://admin:admin@192.168.4.20:32700/",
	}
}

func TestLabAlerts(t *testing.T) { cluster.shared().Alerts(t) }

func TestLabStopAfterACrash(t *testing.T) { cluster.shared().Stop(t) }
