package contracttest_test

import (
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
)

func TestContract(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*fixture){
		"order": order, "large": large, "several": several, "idle": idle, "takeover": takeover, "return": comeback, "shutdown": shutdown,
		"cancel": cancel, "abandon": abandon, "terminate": terminate, "key": wrongKey, "absent": absent, "refusals": refusals,
		"unclaimed": unclaimed, "unconfirmed": unconfirmed, "cancel-takeover": cancelTakeover, "tokens": tokens,
	}
	args := []string{ // or the server would spend most of its time loading task queues
		"--dynamic-config-value", "matching.numTaskqueueReadPartitions=1", "--dynamic-config-value", "matching.numTaskqueueWritePartitions=1",
		"--dynamic-config-value", "worker.perNamespaceWorkerCount=0",
	}
	for name := range cases {
		args = append(args, "--namespace", name)
	}
	server := servertest.Start(t, servertest.Options{Args: args})
	var all errgroup.Group
	all.SetLimit(5) // they mostly wait, so this is more than t.Parallel may allow
	for name, run := range cases {
		all.Go(func() error {
			t.Run(name, func(t *testing.T) { run(newFixture(t, server.Address, name)) })
			return nil
		})
	}
	_ = all.Wait()

	stored := server.Files()
	if !servertest.Holds(stored, supervisor.PieceSignal) {
		t.Error("the search does not see the histories")
	}
	if servertest.Holds(stored, secret) { // these pages are not compressed
		t.Error("the database holds the secret")
	}
}
