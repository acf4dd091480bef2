package output

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/recording"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// RegisterReports adds --output junit and --report to a command that runs something. Call it
// after Register.
func (f *Flags) RegisterReports(cmd *cobra.Command) {
	output := cmd.Flags().Lookup("output")
	output.Value, output.Usage = (*runFormat)(&f.format), "output `format`: human, json (one object per line), or junit (XML for CI)"
	f.RegisterPage(cmd)
}

// RegisterPage adds --report.
func (f *Flags) RegisterPage(cmd *cobra.Command) {
	cmd.Flags().Var(&f.report, "report", "write a self-contained HTML report, with diffs, to this `file`")
	_ = cmd.MarkFlagFilename("report", "html")
}

// Page returns the file of --report, or "".
func (f *Flags) Page() string { return string(f.report) }

// JUnit reports whether the output is JUnit XML.
func (f *Flags) JUnit() bool { return f.format == "junit" }

// Reports reports whether a document about the run is asked for.
func (f *Flags) Reports() bool { return f.JUnit() || f.report != "" }

// Record starts to record a run, with the reports that the flags ask for. Call it before
// opening a reporter.
func (f *Flags) Record(ctx context.Context, in *invocation.Invocation, o recording.Options) (*recording.Recording, error) {
	o.Page, o.JUnit = f.Page(), f.JUnit()
	o.Verbose, o.Printed = f.verbose > 0, f.Printed()
	r, err := recording.Begin(ctx, in, o)
	if err == nil {
		f.secrets = r.Secrets
	}
	return r, err
}

// Recorded returns a reporter that also passes its results to a recording. Raw output is not
// masked, so the recording does not get it.
func Recorded(out AdHoc, r *recording.Recording, raw bool) AdHoc { return recorded{out, r, raw} }

type recorded struct {
	AdHoc
	recording *recording.Recording
	raw       bool
}

func (r recorded) Report(e report.Event) {
	r.recording.Report(e)
	r.AdHoc.Report(e)
}

func (r recorded) Exec(at time.Time, e report.Exec) {
	kept := e
	if r.raw {
		kept.Stdout, kept.Stderr = "", ""
	}
	r.recording.Exec(at, kept)
	r.AdHoc.Exec(at, e)
}

// runFormat is the value of --output for a run.
type runFormat format

func (f *runFormat) String() string { return string(*f) }
func (f *runFormat) Type() string   { return "format" }
func (f *runFormat) Set(s string) error {
	word, err := flags.OneOf(s, f.words()...)
	*f = runFormat(word)
	return err
}

func (*runFormat) words() []string { return []string{"human", "json", "junit"} }

// completeFormat completes the --output of a command.
func completeFormat(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if f, ok := cmd.Flags().Lookup("output").Value.(*runFormat); ok {
		return f.words(), cobra.ShellCompDirectiveNoFileComp
	}
	return []string{"human", "json"}, cobra.ShellCompDirectiveNoFileComp
}

// reportFile is the value of --report. Its extension keeps a forgotten argument from
// overwriting a playbook.
type reportFile string

func (f *reportFile) String() string { return string(*f) }
func (f *reportFile) Type() string   { return "file" }
func (f *reportFile) Set(s string) error {
	if !slices.Contains([]string{".html", ".htm"}, strings.ToLower(filepath.Ext(s))) {
		return errors.New("the name must end in .html")
	}
	*f = reportFile(s)
	return nil
}

// Past returns the reporter that the flags select for a recorded run. Unlike AdHoc, it lets hosts
// share their lines.
func (f *Flags) Past(in *invocation.Invocation, hosts []string, diff bool) AdHoc {
	return f.adHoc(in, human.Options{Hosts: hosts, Diff: diff})
}
