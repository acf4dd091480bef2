// Package output selects and sets up the reporter of a run.
package output

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/ansible/bridge/callbacks"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
	"github.com/hrun-dev/hrun/runner/report/ndjson"
)

// Flags control how a run is reported.
type Flags struct {
	Slowest bool // rank the tasks by their time

	timings *reporttext.Timings
	format  format
	verbose int
	noColor bool
	report  reportFile
	secrets *secret.Set // of the command line, once the run is recorded
}

// Register adds the flags to a command.
func (f *Flags) Register(cmd *cobra.Command) { f.RegisterAs(cmd, "o") }

// RegisterAs is like Register, with a different shorthand for --output, or none.
func (f *Flags) RegisterAs(cmd *cobra.Command, letter string) {
	f.format = "human"
	fs := cmd.Flags()
	fs.VarP(&f.format, "output", letter, "output `format`: human, or json (one object per line)")
	fs.CountVarP(&f.verbose, "verbose", "v", "show every task of every host, with durations, round trips and why it was skipped; -vv adds commands and their output")
	_ = cmd.RegisterFlagCompletionFunc("output", completeFormat)
	fs.BoolVar(&f.noColor, "no-color", false, "disable colors (or set NO_COLOR); a terminal still shows live progress")
}

// RegisterFormat adds only --output, to a command that prints one answer.
func (f *Flags) RegisterFormat(cmd *cobra.Command) {
	f.format = "human"
	cmd.Flags().VarP(&f.format, "output", "o", "output `format`: human or json")
	_ = cmd.RegisterFlagCompletionFunc("output", completeFormat)
}

// JSON reports whether the output is JSON.
func (f *Flags) JSON() bool { return f.format == "json" }

// Verbosity returns how often -v is given.
func (f *Flags) Verbosity() int { return f.verbose }

// Printed reports whether the commands of all tasks are asked for, with their output.
func (f *Flags) Printed() bool { return f.verbose > 1 }

// SetVerbosity stands for that many -v.
func (f *Flags) SetVerbosity(n int) { f.verbose = n }

// Reporter is an output format.
type Reporter interface {
	report.Reporter
	Close()
	Err() error // the first write error
}

// WriteError returns a [*cmderr.ReportError], or nil if all was written.
func WriteError(out interface{ Err() error }) error {
	if err := out.Err(); err != nil {
		return &cmderr.ReportError{Err: err}
	}
	return nil
}

// Reporter returns the reporter that the flags select. The human one tells the user
// when ctx is canceled.
func (f *Flags) Reporter(ctx context.Context, in *invocation.Invocation, o human.Options) Reporter {
	if f.JSON() {
		return f.Hiding(jsonReporter{ndjson.New(in.Stdout)}, outlet.JSON, o.Diff)
	}
	o.BeforeRecap = func() {
		in.Concluded = true
		in.Flush()
	}
	r := in.Showing(human.New(in.Stdout, f.human(in, o)))
	stop := context.AfterFunc(ctx, func() {
		r.Interrupt()
		if !errors.As(context.Cause(ctx), new(*callbacks.StopError)) {
			r.Note("stopping the running tasks; press Ctrl-C again to exit immediately")
		}
	})
	return f.Hiding(humanReporter{r, stop}, outlet.Terminal, o.Diff)
}

// human fills in the options that depend on the flags and the terminal.
func (f *Flags) human(in *invocation.Invocation, o human.Options) human.Options {
	o.Verbose, o.Printed = f.verbose > 0, f.Printed()
	file, ok := in.Stdout.(*os.File)
	if !ok || in.Config.Getenv("TERM") == "dumb" || !term.IsTerminal(int(file.Fd())) {
		return o
	}
	o.Color = !f.noColor && in.Config.Getenv("NO_COLOR") == "" // https://no-color.org: it only affects colors
	o.Size = func() (columns, lines int) {
		columns, lines, err := term.GetSize(int(file.Fd()))
		if err != nil {
			return 0, 0
		}
		return columns, lines
	}
	return o
}

type jsonReporter struct{ *ndjson.Reporter }

func (jsonReporter) Close() {}

type humanReporter struct {
	*human.Reporter
	stop func() bool
}

func (r humanReporter) Close() {
	r.stop()
	r.Reporter.Close()
}

// AdHoc is a reporter that also prints the results of commands, and facts.
type AdHoc interface {
	Reporter
	Exec(time.Time, report.Exec)
	Facts(time.Time, report.Facts)
}

// AdHoc returns the reporter that the flags select for exec and facts.
func (f *Flags) AdHoc(in *invocation.Invocation, hosts []string) AdHoc {
	return f.adHoc(in, human.Options{Hosts: hosts, Whole: true})
}

// Module is like AdHoc for a module, whose changes have diffs.
func (f *Flags) Module(in *invocation.Invocation, hosts []string, diff bool) AdHoc {
	return f.adHoc(in, human.Options{Hosts: hosts, Whole: true, Diff: diff})
}

func (f *Flags) adHoc(in *invocation.Invocation, o human.Options) AdHoc {
	if f.JSON() {
		return f.hidingAdHoc(jsonReporter{ndjson.New(in.Stdout)}, o.Diff)
	}
	return f.hidingAdHoc(in.Showing(human.New(in.Stdout, f.human(in, o))), o.Diff)
}

// format is the value of --output.
type format string

func (f *format) String() string { return string(*f) }
func (f *format) Type() string   { return "format" }
func (f *format) Set(s string) error {
	word, err := flags.OneOf(s, "human", "json")
	*f = format(word)
	return err
}
