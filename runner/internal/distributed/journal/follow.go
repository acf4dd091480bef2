package journal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Comparer compares the plays of workers with the client's.
type Comparer interface {
	Compare(ctx context.Context, queue string, theirs Build)

	// Err returns why the differences so far fail the run, or nil.
	Err() error
}

// Follow reports the events of a run from its start, and returns its outcome. If the context
// is canceled, it cancels the run and goes on to its end, unless the cause is
// [durable.ErrDetached]. The workers have masked the events. Plays may be nil.
func Follow(ctx context.Context, run durable.Run, queues []string, check bool, plays Comparer, out report.Reporter) (report.Summary, error) {
	reading, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	defer stop(nil)
	defer context.AfterFunc(ctx, func() {
		if cause := context.Cause(ctx); errors.Is(cause, durable.ErrDetached) {
			stop(cause)
		} else if err := run.Cancel(reading); err != nil {
			stop(fmt.Errorf("the run could not be canceled, and may go on: %w", err))
		}
	})()
	f := follower{out: out, plays: plays, warned: map[string]bool{}, workers: map[string]bool{}, endings: map[string]Ending{}, failures: map[string]error{}}
	for len(f.endings) < len(queues) {
		next, err := run.Next(reading)
		if err == io.EOF {
			break
		}
		if reading.Err() != nil {
			err = context.Cause(reading)
		}
		if err == nil {
			err = f.read(ctx, next)
		}
		if err != nil {
			if !check {
				err = errors.Join(err, durable.ErrUnobserved)
			}
			return report.Summary{Check: check}, err
		}
	}
	return f.finish(ctx, queues, check)
}

type follower struct {
	out      report.Reporter
	plays    Comparer          // may be nil
	warned   map[string]bool   // every worker finds the same problems in the play
	workers  map[string]bool   // that have written a page
	endings  map[string]Ending // by queue
	failures map[string]error  // of the workers that have left without an ending
	canceled bool              // before such a worker has left
	begun    bool              // some worker has done work on a host
	first    time.Time         // of an event
	last     time.Time
}

func (f *follower) read(ctx context.Context, next durable.Page) error {
	if _, ended := f.endings[next.Queue]; ended {
		return nil
	}
	if next.Last {
		f.canceled = f.canceled || next.Canceled
		f.endings[next.Queue], f.failures[next.Queue] = Ending{}, workerError(next.Queue, next.Failure)
		if next.GaveUp {
			f.failures[next.Queue] = errors.New(next.Failure)
		}
		return nil
	}
	p, err := unmarshal[page](next.Data)
	if err != nil {
		return err
	}
	f.workers[p.Worker], f.begun = true, f.begun || len(p.Progress) > 0
	events, err := expand[event](p.Events)
	for _, stored := range events {
		e := stored.Event
		e.Err = stored.Err.Unpack()
		if f.first.IsZero() {
			f.first = e.Time
		}
		if e.Time.After(f.last) {
			f.last = e.Time
		}
		if e.Kind != report.Warning || !f.warned[e.Warning] {
			f.warned[e.Warning] = true
			f.out.Report(e)
		}
	}
	if p.Ending != nil {
		f.endings[next.Queue] = *p.Ending
	}
	if err != nil || f.plays == nil {
		return err
	}
	builds, err := expand[Build](p.Builds)
	for _, b := range builds {
		f.plays.Compare(ctx, next.Queue, b)
	}
	return err
}

func workerError(queue, failure string) error {
	failure = strings.TrimSpace(failure)
	if failure == "" {
		failure = "it has left the run without a result"
	}
	return fmt.Errorf("the worker of queue %s: %s", queue, failure)
}

// finish combines the endings of the workers, and reports the summary if any has one.
func (f *follower) finish(ctx context.Context, queues []string, check bool) (report.Summary, error) {
	sum := report.Summary{Check: check, Hosts: map[string]report.Counts{}, Elapsed: f.last.Sub(f.first), Interrupted: f.canceled}
	var errs, aborted []error
	for _, queue := range queues {
		e, ended := f.endings[queue]
		switch err := e.Err.Unpack(); {
		case !ended:
			errs = append(errs, workerError(queue, "the run was terminated before it had finished"))
		case e.Aborted:
			aborted = append(aborted, &LeftError{queue})
			fallthrough
		default:
			errs = append(errs, f.failures[queue], err)
		}
		if s := e.Summary; s != nil {
			maps.Copy(sum.Hosts, s.Hosts)
			sum.Elapsed, sum.ReadOnly = max(sum.Elapsed, s.Elapsed), s.ReadOnly
			sum.Interrupted = sum.Interrupted || s.Interrupted && !e.Aborted
		}
	}
	if sum.Interrupted {
		errs = append([]error{canceled(ctx)}, errs...)
	}
	err := errors.Join(errs...)
	if err == nil {
		err = errors.Join(aborted...)
	}
	if err == nil && f.plays != nil {
		err = f.plays.Err()
	}
	// A worker that has died or left may have made changes that no event shows.
	left := len(f.failures) > 0 || len(aborted) > 0 || len(f.endings) < len(queues)
	successorFailed := len(f.workers) > len(queues) && fault.ExitCode(err) == 1
	if f.begun && !check && !sum.Interrupted && (left || successorFailed) {
		err = errors.Join(err, durable.ErrIncomplete)
	}
	sum.Failed = err != nil
	if len(sum.Hosts) > 0 {
		f.out.Report(report.Event{Kind: report.Done, Time: time.Now(), Summary: &sum})
	}
	return sum, err
}

func canceled(ctx context.Context) error {
	if err := fault.Canceled(ctx); err != nil {
		return err
	}
	return durable.ErrCanceled
}
