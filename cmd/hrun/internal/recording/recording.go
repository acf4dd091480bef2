// Package recording follows one run of the command line, and leaves behind its record in the
// history and the reports that were asked for.
package recording

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/history"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/htmlreport"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/junit"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// Options describe a run.
type Options struct {
	Hosts       []string
	Inventory   []string
	Extra       []string // the arguments of -e
	Check, Diff bool
	Verbose     bool // -v
	Printed     bool // -vv

	// IsSecret, if set, reports whether the keys lead to a variable whose type is a secret.
	IsSecret func(keys []string) bool

	Page  string // the file of the HTML report; empty for none
	JUnit bool   // stdout is for JUnit XML, and all other output goes to stderr
}

// Recording is a [report.Reporter]. It is safe for concurrent use.
type Recording struct {
	Secrets *secret.Set // the values of -e that outlets take for secrets

	in    *invocation.Invocation
	head  record.Head
	sinks []sink

	journal *history.Journal // nil if the history is off

	mu     sync.Mutex
	asRoot map[string]bool // see [record.Ending]

	page     *record.Recorder // nil without a page
	pagePath string

	junit  *junit.Report // nil without JUnit XML
	stdout io.Writer
}

type sink interface {
	report.Reporter
	Exec(time.Time, report.Exec)
}

// Begin starts a recording, which ends with the invocation. It fails only if the page cannot be
// written. ctx tells whether the run was interrupted.
func Begin(ctx context.Context, in *invocation.Invocation, o Options) (*Recording, error) {
	command, inventory, secrets := masked(in, o)
	r := &Recording{Secrets: secrets, in: in, pagePath: o.Page}
	in.HostRecord.Run.ID = history.NewID()
	in.HostRecord.Run.Person = in.Actor()
	in.HostRecord.Writes = r.noteAccount
	store, err := history.Open(in.Config.Getenv)
	if err != nil {
		in.Warn(err.Error())
	}
	recorded := !store.Off && store.Dir != ""
	if !recorded && o.Page == "" && !o.JUnit {
		return r, nil
	}
	asked := outlet.Request{Diff: o.Diff, Page: o.Page != "", Full: store.Full, Verbose: o.Verbose, Printed: o.Printed, Secrets: secrets}
	dir, _ := os.Getwd() // it may be gone
	r.head = record.Head{
		Format: record.Format, Hrun: gotool.Version(), Started: time.Now(), User: in.Actor(), Dir: dir, Command: command, Inventory: inventory, Check: o.Check,
	}
	if client := durable.ClientOf(ctx); client != nil {
		r.head.Distributed = client.ID
	}
	if o.Page != "" {
		if err := htmlreport.Check(o.Page); err != nil {
			return nil, cmderr.Usagef("--report: %w", err)
		}
		r.page = record.NewRecorder(r.head.Started, o.Hosts, record.Policy(outlet.Page.Policy(asked)))
		r.sinks = append(r.sinks, r.page)
	}
	if o.JUnit {
		r.junit, r.stdout, in.Stdout = junit.New(record.Policy(outlet.JUnit.Policy(asked))), in.Stdout, in.Stderr
		r.sinks = append(r.sinks, r.junit)
	}
	if recorded {
		r.head.ID = in.HostRecord.Run.ID
		r.head.Undoes = in.HostRecord.Run.Undoes
		policy := record.Policy(outlet.History.Policy(asked))
		r.head.Printed = policy.Printed
		r.journal = store.Begin(r.head, record.NewRecorder(r.head.Started, o.Hosts, policy))
		r.sinks = append(r.sinks, r.journal)
	}
	in.AtExit(func(err error, status func(error) int) error { return r.end(ctx, err, status) })
	return r, nil
}

func (r *Recording) noteAccount(host string, asRoot bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.asRoot == nil {
		r.asRoot = map[string]bool{}
	}
	if asRoot {
		r.asRoot[host] = true
	}
}

func (r *Recording) hostsAsRoot() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.asRoot == nil {
		return nil
	}
	return append([]string{}, slices.Sorted(maps.Keys(r.asRoot))...)
}

// Report implements [report.Reporter].
func (r *Recording) Report(e report.Event) {
	for _, s := range r.sinks {
		s.Report(e)
	}
}

// Exec records the result of a command.
func (r *Recording) Exec(at time.Time, e report.Exec) {
	for _, s := range r.sinks {
		s.Exec(at, e)
	}
}

// end writes the reports and then the end of the record, whose status depends on them.
func (r *Recording) end(ctx context.Context, err error, status func(error) int) error {
	now := time.Now()
	if failed := r.writeReports(now, r.ending(ctx, err, status)); failed != nil {
		err = errors.Join(err, &cmderr.ReportError{Err: failed})
	}
	if r.journal != nil {
		if failed := r.journal.Close(now, r.ending(ctx, err, status)); failed != nil {
			r.in.Warn(fmt.Sprintf("cannot record this run: %v; HRUN_HISTORY=off turns the history off", failed))
		}
	}
	return err
}

func (r *Recording) writeReports(now time.Time, how record.Ending) (err error) {
	if r.junit != nil {
		err = r.junit.Write(r.stdout, r.head, now, how)
	}
	if r.page == nil {
		return err
	}
	r.page.End(now, how)
	run, failed := record.Assemble(r.head, r.page.Take())
	if failed == nil {
		failed = htmlreport.Save(r.pagePath, run)
	}
	return cmp.Or(err, failed)
}

func (r *Recording) ending(ctx context.Context, err error, status func(error) int) record.Ending {
	const most = 20
	all := cmderr.Flatten(err)
	how := record.Ending{Status: status(err), Interrupted: err != nil && ctx.Err() != nil || errors.Is(err, durable.ErrCanceled)}
	how.Detached, how.Partial = r.in.Detached || errors.Is(err, durable.ErrUnobserved), errors.Is(err, durable.ErrIncomplete)
	if client := durable.ClientOf(ctx); how.Detached && client != nil && client.Latest != nil {
		how.Attach = client.Latest() // a preview and a second pass have IDs of their own
	}
	how.AsRoot = r.hostsAsRoot()
	how.Pending = err != nil && !slices.ContainsFunc(all, func(e error) bool { return !cmderr.Is[*cmderr.PendingError](e) })
	for _, e := range all {
		ofHosts := cmderr.Reported(e) || cmderr.Is[*runner.StoppedError](e) || cmderr.Is[*runner.NotCreatedError](e) || cmderr.Is[*cmderr.CommandError](e)
		if !ofHosts && len(how.Errors) < most {
			how.Errors = append(how.Errors, report.Excerpt(r.in.WithName(r.in.Masked(e.Error()))))
		}
	}
	return how
}
