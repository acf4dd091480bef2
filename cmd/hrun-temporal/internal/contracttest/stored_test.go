package contracttest_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"testing"

	"go.temporal.io/api/history/v1"
	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/log"
	"go.temporal.io/sdk/worker"
	"go.temporal.io/sdk/workflow"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/runs"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/seal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

var record = flag.Bool("record", false, "record a run for the current version; never replace that of a release")

func storedFile(version, run int) string { return fmt.Sprintf("testdata/v%d-run%d.json", version, run) }

// A run of each version still replays, and can still be read. It has a takeover, a
// cancellation, a queue that is given up on, and thus two runs of the workflow.
func TestStoredRuns(t *testing.T) {
	key, err := seal.Load("testdata/sample.key")
	if err != nil {
		t.Fatal(err)
	}
	if *record {
		recordRun(t, key)
	}
	f := &fixture{TB: t, ctx: t.Context()}
	for version := 1; version <= supervisor.Version; version++ {
		server := stored{}
		for run := range 2 {
			text, err := os.ReadFile(storedFile(version, run))
			f.must(err)
			h := &history.History{}
			f.must(protojson.Unmarshal(text, h))
			replayer := worker.NewWorkflowReplayer()
			replayer.RegisterWorkflowWithOptions(supervisor.Workflow, workflow.RegisterOptions{Name: supervisor.WorkflowType})
			f.must(replayer.ReplayWorkflowHistory(log.NewStructuredLogger(slog.New(slog.DiscardHandler)), h))
			server[h.Events[0].GetWorkflowExecutionStartedEventAttributes().OriginalExecutionRunId], server[""] = h, h
		}
		run, err := runs.Attach(f.ctx, &connect.Conn{Client: storedClient{service: storedService{runs: server}}, Key: key, Notify: t.Logf}, "sample")
		f.must(err)
		f.expect(f.rest(run), "a:one a:two b:three b:end(the run was canceled while queue b had no worker) a:last a:end(stopped)")
		if run.Wait(f.ctx) == nil {
			t.Error("queue b has lost its worker, but the run has ended cleanly")
		}
		if string(run.Request.Data) != secret || len(run.Args) != 3 {
			t.Errorf("the run is %+v", run.Run)
		}
	}
}

func recordRun(t *testing.T, key *seal.Key) {
	f := newFixture(t, servertest.Start(t, servertest.Options{}).Address, "default")
	f.key, f.client = key, f.connect(key)
	late, second, last := make(chan error, 2), make(chan struct{}), make(chan struct{})
	a := f.serve("a", waits("one", late))
	b := f.serve("b", func(ctx context.Context, w *durable.Worker) error { <-second; return waits("three", late)(ctx, w) })
	s := spec(3*hasty, "a", "b")
	s.ID = "sample"
	run := f.start(s)
	f.next(run)
	a.stop()
	f.serve("a", func(ctx context.Context, w *durable.Worker) error {
		err := writes("two")(ctx, w)
		<-last
		return errors.Join(err, writes("last")(ctx, w), errors.New("stopped"))
	})
	f.next(run)
	close(second)
	f.next(run)
	b.plug(false)
	f.must(run.Cancel(f.ctx))
	f.next(run)
	close(last)
	for i, h := range f.histories(run) {
		text, err := protojson.Marshal(h)
		f.must(err)
		text = regexp.MustCompile(`,\s*(\{"eventId")`).ReplaceAll(text, []byte(",\n$1"))
		f.must(os.WriteFile(storedFile(supervisor.Version, i), append(text, '\n'), 0o644))
	}
}

// stored has histories by the ID of their run, and the latest also by "".
type stored map[string]*history.History

type storedClient struct {
	client.Client
	service storedService
}

func (c storedClient) WorkflowService() workflowservice.WorkflowServiceClient { return c.service }

type storedService struct {
	workflowservice.WorkflowServiceClient
	runs stored
}

func (s storedService) GetWorkflowExecutionHistory(_ context.Context, r *workflowservice.GetWorkflowExecutionHistoryRequest, _ ...grpc.CallOption) (*workflowservice.GetWorkflowExecutionHistoryResponse, error) {
	return &workflowservice.GetWorkflowExecutionHistoryResponse{History: s.runs[r.Execution.RunId]}, nil
}
