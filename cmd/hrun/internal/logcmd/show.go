package logcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// show replays a run through the reporter that would have shown it.
func (f *logFlags) show(in *invocation.Invocation, run *record.Run) error {
	if f.output.JSON() {
		return cmp.Or(written(writeRun(in.Stdout, run)), f.replay(in, run))
	}
	if _, err := fmt.Fprintln(in.Stdout, header(run)); err != nil {
		return written(err)
	}
	if err := f.replay(in, run); err != nil {
		return err
	}
	_, err := fmt.Fprint(in.Stdout, f.footer(run))
	return written(err)
}

func (f *logFlags) replay(in *invocation.Invocation, run *record.Run) error {
	out := f.output.Past(in, run.HostNames(func(report.Counts) bool { return true }), f.diff)
	for _, e := range run.Entries {
		if e.Kind == record.Exec {
			out.Exec(e.Time, e.Exec())
		} else {
			out.Report(e.Event)
		}
	}
	if run.Summary != nil {
		if f.output.Slowest {
			run.Summary.Slowest = run.Slowest
		}
		out.Report(report.Event{Kind: report.Done, Time: run.Started.Add(run.Elapsed), Summary: run.Summary})
	}
	out.Close()
	return output.WriteError(out)
}

func header(run *record.Run) string {
	var b strings.Builder
	line := func(title string, values ...string) {
		for _, value := range values {
			if value != "" {
				fmt.Fprintf(&b, "%-9s  %s\n", title, oneLine(value))
				title = ""
			}
		}
	}
	line("run", run.ID)
	line("command", run.CommandLine())
	line("started", run.Started.Local().Format("2006-01-02 15:04:05 MST"))
	line("attach ID", run.Distributed)
	line("user", run.User)
	line("directory", run.Dir)
	line("inventory", run.Inventory...)
	if result := run.Result(); run.State == record.Ended && run.ID != "" {
		line("result", fmt.Sprintf("%s, exit code %d", result, run.Status))
	} else {
		line("result", result)
	}
	return b.String()
}

// footer returns what the reporter has not said: how the command ended, and what the record lacks.
func (f *logFlags) footer(run *record.Run) string {
	var b strings.Builder
	var tasks []string
	hosts := map[string][]string{}
	for _, e := range run.Unfinished {
		if hosts[e.Title()] == nil {
			tasks = append(tasks, e.Title())
		}
		hosts[e.Title()] = append(hosts[e.Title()], e.Host)
	}
	for _, task := range tasks {
		fmt.Fprintf(&b, "  started  %s  %s  no result\n", reporttext.Hosts(hosts[task]), oneLine(task))
	}
	asked := slices.DeleteFunc(slices.Clone(run.Entries), func(e record.Entry) bool { return !f.diff && e.Kind != record.Exec })
	notes := append(run.Caveats(), record.WithheldNotes(asked)...)
	if f.output.Verbosity() > 0 {
		notes = append(notes, run.SkipNotes()...)
	}
	if f.output.Printed() && !run.Printed && run.ID != "" && run.Summary != nil {
		notes = append(notes, "The commands of tasks that succeeded were not recorded. -vv keeps them for one run, with their output, and HRUN_HISTORY=full for all.")
	}
	for _, text := range run.Errors {
		notes = append(notes, "error: "+human.Clean(text))
	}
	if run.Summary == nil {
		verdict, size := run.Verdict()
		notes = append(notes, verdict+". "+size)
	}
	for _, note := range notes {
		b.WriteString("\n" + human.Wrap(note, 80) + "\n")
	}
	return b.String()
}
