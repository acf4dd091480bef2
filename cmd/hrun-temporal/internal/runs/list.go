package runs

import (
	"context"
	"fmt"
	"strings"
	"time"

	"go.temporal.io/api/workflowservice/v1"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
)

// Summary is an entry in the list of runs.
type Summary struct {
	ID      string
	Status  string // running, completed, failed, canceled or terminated
	Started time.Time
	Queues  []string // nil if the run cannot be read
}

// List returns up to limit runs in the server's order: those that are running, and then the
// latest. The server's index may be a few seconds behind.
func List(ctx context.Context, conn *connect.Conn, limit int) (list []Summary, err error) {
	request := &workflowservice.ListWorkflowExecutionsRequest{
		Namespace: conn.Namespace, Query: fmt.Sprintf("WorkflowType = '%s' AND ExecutionStatus != 'ContinuedAsNew'", supervisor.WorkflowType),
	}
	for {
		got, err := conn.ListWorkflow(ctx, request)
		if err != nil {
			return nil, fmt.Errorf("cannot list the runs: %w", err)
		}
		for _, e := range got.Executions[:min(len(got.Executions), limit-len(list))] {
			s := Summary{ID: e.Execution.WorkflowId, Status: strings.ToLower(e.Status.String()), Started: e.StartTime.AsTime()}
			if run, err := journal.Open(ctx, conn, s.ID, e.Execution.RunId); err == nil {
				s.Started, s.Queues = run.Started, run.Request.Queues
			}
			list = append(list, s)
		}
		request.NextPageToken = got.NextPageToken
		if len(list) == limit || len(got.NextPageToken) == 0 {
			return list, nil
		}
	}
}
