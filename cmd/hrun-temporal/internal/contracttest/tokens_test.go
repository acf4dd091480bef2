package contracttest_test

import (
	"context"
	"strings"
	"sync/atomic"
	"time"

	"go.temporal.io/api/workflowservice/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/runs"
)

// refusingTokens refuses every third request for the next part of a history. With rewrite, the
// events are different from then on.
func refusingTokens(rewrite bool) grpc.UnaryClientInterceptor {
	var requests atomic.Int32
	return func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, o ...grpc.CallOption) error {
		r, ok := request.(*workflowservice.GetWorkflowExecutionHistoryRequest)
		if !ok {
			return invoke(ctx, method, request, reply, conn, o...)
		}
		if rewrite && requests.Load() < 3 {
			r.MaximumPageSize = 1 // so that a short history needs tokens, too
		}
		if len(r.NextPageToken) > 0 && requests.Add(1)%3 == 0 {
			return status.Error(codes.InvalidArgument, "the branch tokens do not match")
		}
		err := invoke(ctx, method, request, reply, conn, o...)
		for _, e := range reply.(*workflowservice.GetWorkflowExecutionHistoryResponse).GetHistory().GetEvents() {
			if rewrite && requests.Load() >= 3 {
				e.EventTime = timestamppb.New(time.Unix(0, 0))
			}
		}
		return err
	}
}

// A server may refuse its own token. The history is then read again, and must be the same.
func tokens(f *fixture) {
	f.intercept = refusingTokens(false)
	f.serve("a", writes("1", "2", "3", "4", "5", "6"))
	run := f.start(spec(patient, "a"))
	f.expect(f.rest(run), "a:1 a:2 a:3 a:4 a:5 a:6 a:end()")

	f.intercept = refusingTokens(true)
	run, err := runs.Attach(f.ctx, f.connect(f.key).Conn, run.ID)
	f.must(err)
	if err := run.Wait(f.ctx); err == nil || !strings.Contains(err.Error(), "has lost part of the history") {
		f.Errorf("got %v", err)
	}
}
