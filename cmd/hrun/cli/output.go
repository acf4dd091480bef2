package cli

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
	"github.com/hrun-dev/hrun/runner/report/ndjson"
)

// outputFlags control how a run is reported.
type outputFlags struct {
	format  format
	verbose int
	noColor bool
}

func (f *outputFlags) add(cmd *cobra.Command) { f.addAs(cmd, "o") }

// addAs is like add, with a different shorthand for --output, or none.
func (f *outputFlags) addAs(cmd *cobra.Command, letter string) {
	f.format = "human"
	fs := cmd.Flags()
	fs.VarP(&f.format, "output", letter, "output `format`: human, or json (one object per line)")
	fs.CountVarP(&f.verbose, "verbose", "v", "show every task of every host, with durations and round trips")
	_ = cmd.RegisterFlagCompletionFunc("output", words("human", "json"))
	fs.BoolVar(&f.noColor, "no-color", false, "disable colors (or set NO_COLOR); a terminal still shows live progress")
}

func (f *outputFlags) json() bool { return f.format == "json" }

// reporter is an output format.
type reporter interface {
	report.Reporter
	Close()
	Err() error // the first write error
}

// ReportError means that the output could not be written, for example because the disk
// is full or the pipe was closed.
type ReportError struct{ Err error }

func (e *ReportError) Error() string {
	return fmt.Sprintf("the report could not be written: %v", e.Err)
}

// Unwrap returns the cause.
func (e *ReportError) Unwrap() error { return e.Err }

// unwritten returns a [*ReportError], or nil if all was written.
func unwritten(out interface{ Err() error }) error {
	if err := out.Err(); err != nil {
		return &ReportError{err}
	}
	return nil
}

// reporter returns the reporter that the flags select. The human one tells the user
// when ctx is canceled.
func (f *outputFlags) reporter(ctx context.Context, p *Program, o human.Options) reporter {
	if f.json() {
		return jsonReporter{ndjson.New(p.Stdout)}
	}
	r := human.New(p.Stdout, f.human(p, o))
	stop := context.AfterFunc(ctx, func() {
		r.Interrupt()
		r.Note("stopping the running tasks; press Ctrl-C again to exit immediately")
	})
	return humanReporter{r, stop}
}

// human fills in the options that depend on the flags and the terminal.
func (f *outputFlags) human(p *Program, o human.Options) human.Options {
	o.Verbose = f.verbose > 0
	file, ok := p.Stdout.(*os.File)
	if !ok || p.Getenv("TERM") == "dumb" || !term.IsTerminal(int(file.Fd())) {
		return o
	}
	o.Color = !f.noColor && p.Getenv("NO_COLOR") == "" // https://no-color.org: it only affects colors
	o.Size = func() (columns, lines int) {
		columns, lines, err := term.GetSize(int(file.Fd()))
		if err != nil {
			return 0, 0
		}
		return columns, lines
	}
	return o
}

// printError prints a message on standard error, fitted to its terminal. The message
// may quote a host.
func (p *Program) printError(message string) {
	columns := 0
	if file, ok := p.Stderr.(*os.File); ok {
		columns, _, _ = term.GetSize(int(file.Fd())) // 0 unless it is a terminal
	}
	_, _ = fmt.Fprintln(p.Stderr, human.Wrap(message, columns))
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
