package report_test

import (
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestEventKeepsItsError(t *testing.T) {
	e := report.Event{Kind: report.Host, Host: "web1", Result: report.Unreachable, Err: errors.New("connection refused"), Hint: "start sshd"}
	fields := `"kind":"host","host":"web1","result":"unreachable","error":"connection refused","hint":"start sshd"}`
	if got, err := json.Marshal(e); string(got) != `{"v":1,"time":"0001-01-01T00:00:00Z",`+fields {
		t.Errorf("as JSON: %s, %v", got, err)
	}
	var out strings.Builder
	r := report.Log(slog.New(slog.NewJSONHandler(&out, nil)))
	r.Report(e)
	r.Report(report.Event{Kind: report.Progress}) // below the default level
	if !strings.HasSuffix(out.String(), `"level":"ERROR","msg":"hrun",`+fields+"\n") {
		t.Errorf("logged %s", &out)
	}
}

func TestRescuedFailureIsLoggedAsAWarning(t *testing.T) {
	var out strings.Builder
	report.Log(slog.New(slog.NewTextHandler(&out, nil))).Report(report.Event{
		Kind: report.Task, Task: "migrate", ID: "4", Type: report.TypeTask, Result: report.Rescued, Err: errors.New("no"),
	})
	if !strings.HasSuffix(out.String(), "level=WARN msg=hrun kind=task task=migrate id=4 type=task result=rescued error=no took_ms=0\n") {
		t.Errorf("logged %s", &out)
	}
}
