package report_test

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestRollbacksAreLoggedBeforeTheSummary(t *testing.T) {
	var out strings.Builder
	r := report.Log(slog.New(slog.NewTextHandler(&out, nil)))
	r.Report(report.Event{Kind: report.Done, Summary: &report.Summary{Hosts: map[string]report.Counts{
		"a": {Failed: 1, Rollback: report.RollbackHealthy},
		"b": {Failed: 1, Rollback: report.RollbackDone},
		"c": {Failed: 2, Rollback: report.RollbackFailed},
		"d": {Failed: 1},
	}}})
	r.Report(report.Event{Kind: report.Done})
	var got []string
	for line := range strings.Lines(out.String()) {
		_, line, _ = strings.Cut(strings.TrimSpace(line), " ") // the time
		line, _, _ = strings.Cut(line, " check=")
		got = append(got, line)
	}
	want := []string{
		`level=WARN msg="hrun: rolled back" host=a rollback=healthy`,
		`level=WARN msg="hrun: rolled back" host=b rollback=done`,
		`level=ERROR msg="hrun: the rollback failed" host=c rollback=failed`,
		`level=INFO msg=hrun kind=summary`,
		`level=INFO msg=hrun kind=summary`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("logged:\n%s", &out)
	}
}
