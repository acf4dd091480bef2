package servertest

import (
	"log/slog"
	"os"
	"path/filepath"

	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/log"
	"google.golang.org/protobuf/proto"
)

// Files returns the contents of the database and write-ahead log.
func (s *Server) Files() (stored []byte) {
	s.t.Helper()
	files, _ := filepath.Glob(s.Database + "*") // the pattern is valid
	for _, file := range files {
		data, err := os.ReadFile(file)
		s.must(err)
		stored = append(stored, data...)
	}
	return stored
}

// Contents returns all that can be read from the server without a key. That includes
// the histories of the default namespace, because SQLite splits large values.
func (s *Server) Contents() []byte {
	s.t.Helper()
	return Unpack(append(s.histories(), s.Files()...))
}

func (s *Server) histories() (all []byte) {
	ctx := s.t.Context()
	c, err := client.DialContext(ctx, client.Options{HostPort: loopback + ":" + s.port, Logger: log.NewStructuredLogger(slog.New(slog.DiscardHandler))})
	s.must(err)
	defer c.Close()
	list, err := c.ListWorkflow(ctx, &workflowservice.ListWorkflowExecutionsRequest{})
	s.must(err)
	if len(list.Executions) == 0 || len(list.NextPageToken) > 0 {
		s.t.Fatalf("the server lists %d workflows, which is none or not all", len(list.Executions))
	}
	for _, e := range list.Executions {
		for events := c.GetWorkflowHistory(ctx, e.Execution.WorkflowId, e.Execution.RunId, false, 0); events.HasNext(); {
			event, err := events.Next()
			s.must(err)
			all, err = proto.MarshalOptions{}.MarshalAppend(all, event)
			s.must(err)
		}
	}
	return all
}

func (s *Server) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}
