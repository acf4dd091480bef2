package output

import (
	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// RegisterSlowest adds --slowest.
func (f *Flags) RegisterSlowest(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.Slowest, "slowest", false, "list the tasks and roles that took the longest")
}

// Ranked returns the slowest tasks of the events so far, or nil if they are not asked for.
func (f *Flags) Ranked() *report.Slowest {
	if f.timings == nil {
		return nil
	}
	return f.timings.Slowest()
}

// ranking returns a reporter that adds the slowest tasks to the summary, if they are asked for. The
// times outlast it, since a prompt closes the reporter of a run.
func (f *Flags) ranking(out Reporter) Reporter {
	if !f.Slowest {
		return out
	}
	if f.timings == nil {
		f.timings = &reporttext.Timings{}
	}
	return ranking{out, f.timings}
}

type ranking struct {
	Reporter
	timings *reporttext.Timings
}

func (r ranking) Report(e report.Event) {
	r.timings.Add(e)
	if e.Summary != nil && e.Summary.Slowest == nil {
		e.Summary = new(*e.Summary)
		e.Summary.Slowest = r.timings.Slowest()
	}
	r.Reporter.Report(e)
}
