package record

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// Run is what a record says about a run.
type Run struct {
	Head
	Ending
	State   State
	Elapsed time.Duration // until the end, or else the last entry

	Hosts   []Host
	Entries []Entry // in order, without tasks that were certainly in sync, or skipped after a failure
	Tasks   []Task  // in order of their first result; only if the run has ended
	Omitted int     // entries for which the record had no room

	// Unfinished are the tasks that had started when the record ends, and have no result.
	Unfinished []Entry

	// Summary is nil for a command of exec, and for a run that has not ended.
	Summary *report.Summary
	Slowest *report.Slowest // nil if the record has no such times

	omittedSkips int
}

// State says whether a record has an end, or why it has none.
type State string

// The states of a record.
const (
	Ended      State = "ended"
	Running    State = "running"
	Killed     State = "killed"
	Incomplete State = "incomplete" // the rest could not be written
	Detached   State = "detached"   // the client has left a distributed run, or was killed
)

// Entry is an event, or the result of a command.
type Entry struct {
	report.Event
	Began    time.Time
	Shared   int  // equal for entries that differ only in host and times
	Status   int  // of a command
	Withheld bool // the record lacks its diffs or some of its output
	TooLarge bool // they were withheld because of a size limit, which no setting raises
}

// Host is a host's part in a run. From and To are zero if it had none.
type Host struct {
	Name     string
	Counts   report.Counts
	From, To time.Time
}

// Task counts the results of a task that have no entry. From and To span all its results.
type Task struct {
	Stage, Title string
	OK, Skipped  int
	From, To     time.Time
	Periods      []Period // of all its results
}

// FromExec returns the entry for the result of a command.
func FromExec(at time.Time, e report.Exec) Entry {
	result := report.OK
	if e.Status != 0 || e.Err != nil {
		result = report.Failed
	}
	return Entry{Status: e.Status, Event: report.Event{
		Kind: Exec, Time: at, Host: e.Host, Task: "command", Result: result, Err: e.Err, Hint: e.Hint, Stdout: e.Stdout, Stderr: e.Stderr, Took: e.Took,
	}}
}

// Exec reverses [FromExec].
func (e Entry) Exec() report.Exec {
	return report.Exec{Host: e.Host, Status: e.Status, Stdout: e.Stdout, Stderr: e.Stderr, Took: e.Took, Err: e.Err, Hint: e.Hint}
}

// Failed reports whether the entry is a failure that nothing has handled.
func (e Entry) Failed() bool { return e.Result == report.Failed || e.Kind == report.Host }

// on returns the entry as that of a host.
func (e Entry) on(host string, inError bool) Entry {
	e.Host = host
	if inError && e.Err != nil {
		e.Err = errors.New(host + ": " + e.Err.Error())
	}
	return e
}

// Read reads a stored record, as far as it is intact. If it has no end, its state is Killed
// or Detached.
func Read(stored io.Reader) (*Run, error) {
	d := json.NewDecoder(stored)
	var head Head
	switch err := d.Decode(&head); {
	case err != nil:
		return nil, err
	case head.Format < 1:
		return nil, errors.New("not a record of a run")
	case head.Format > Format:
		return nil, fmt.Errorf("it has format %d, from hrun %q, and this hrun reads up to format %d", head.Format, head.Hrun, Format)
	}
	var batches []Batch
	for {
		var b Batch
		if d.Decode(&b) != nil {
			return Assemble(head, batches...)
		}
		batches = append(batches, b)
	}
}

// Assemble returns the run that the batches of a recorder describe.
func Assemble(head Head, batches ...Batch) (*Run, error) {
	r := &Run{Head: head, State: Killed}
	if head.Distributed != "" { // workers go on without their client
		r.State = Detached
	}
	var all Batch
	for _, b := range batches {
		all = Batch{append(all.Hosts, b.Hosts...), append(all.Events, b.Events...), append(all.Seen, b.Seen...), b.End}
	}
	for _, name := range all.Hosts {
		r.Hosts = append(r.Hosts, Host{Name: name})
	}
	events := make([]Entry, len(all.Events))
	for i, s := range all.Events {
		events[i] = s.load()
		events[i].Shared = i
	}
	started := make([]starts[Entry], len(r.Hosts))
	for _, seen := range all.Seen {
		n, host := seen[0], seen[1]
		if n < 0 || n >= int64(len(events)) || host < noHost || host >= int64(len(r.Hosts)) {
			return nil, errors.New("the record is damaged")
		}
		e := events[n]
		e.Time, e.Took = r.at(seen[2]), milliseconds(seen[3])
		e.Began, r.Elapsed = r.at(max(0, seen[2]-seen[3])), max(r.Elapsed, milliseconds(seen[2]))
		if host != noHost {
			e = r.Hosts[host].note(e.on(r.Hosts[host].Name, all.Events[n].OfHost), &started[host])
		} else if e.Kind == report.NewHostKey {
			e.Host, e.Task = e.Task, ""
		}
		if e.Kind != report.Progress {
			r.Entries = append(r.Entries, e)
		}
	}
	if all.End != nil {
		r.finish(all.End)
		if r.State == Ended {
			return r, nil
		}
	}
	for _, s := range slices.Concat(started...) {
		r.Unfinished = append(r.Unfinished, s.value)
	}
	return r, nil
}

// note counts an entry, and returns it with the time at which its task started.
func (h *Host) note(e Entry, started *starts[Entry]) Entry {
	if e.Kind == report.Progress {
		started.add(e.Event, e)
	} else if e.Kind != report.Skip { // a task of the same name may have started in a chain
		if first, ok := started.end(e.Event); ok {
			e.Began = first.Time
		}
	}
	h.To = e.Time
	if h.From.IsZero() {
		h.From = e.Began
	}
	if reporttext.IsProvisional(e.Event) {
		h.Counts.Provisional++
	}
	if e.Accepted != "" {
		h.Counts.Accepted++
	}
	switch c := &h.Counts; e.Result {
	case report.OK:
		c.OK++
	case report.Planned:
		c.Planned++
	case report.Changed:
		c.Changed++
	case report.Waiting:
		c.Waiting++
	case report.Rescued:
		c.Rescued++
	case report.Skipped:
		if e.Kind == report.Skip {
			c.Inapplicable++
		} else {
			c.Skipped++
		}
	case report.Failed, report.Lost:
		c.Failed++
	case report.Unreachable:
		c.Unreachable, c.Locked, c.BecomeFailed = true, e.Locked, e.BecomeFailed
	}
	return e
}

func (r *Run) finish(e *end) {
	r.State, r.Elapsed, r.Omitted, r.omittedSkips = Ended, milliseconds(e.Elapsed), e.Omitted, e.OmittedSkips
	r.Ending = Ending{Status: e.Status, Interrupted: e.Stopped, Pending: e.Pending, Detached: e.Left, Attach: e.Attach, Partial: e.Partial, Errors: e.Errors}
	r.AsRoot = e.AsRoot
	for i, span := range e.Spans[:min(len(e.Spans), len(r.Hosts))] {
		if span != [2]int64{} {
			r.Hosts[i].From, r.Hosts[i].To = r.at(span[0]), r.at(span[1])
		}
	}
	for _, t := range e.Tasks {
		if t != nil {
			title := report.Event{Task: t.Task, Type: t.Type, Place: t.Place, Unnamed: true}.Title()
			r.Tasks = append(r.Tasks, Task{t.Stage, title, t.OK, t.Skipped, r.at(t.Span[0]), r.at(t.Span[1]), r.periodsOf(t)})
		}
	}
	if e.Left { // a summary would cover only what the client has seen
		r.State, r.Distributed = Detached, cmp.Or(e.Attach, r.Distributed)
		return
	}
	if e.Summary == nil {
		return
	}
	s := e.Summary
	r.Slowest = e.Slowest.load()
	r.Summary = &report.Summary{Check: s.Check, Elapsed: milliseconds(s.Elapsed), Hosts: map[string]report.Counts{}, Failed: s.Failed, Interrupted: s.Interrupted, ReadOnly: s.ReadOnly}
	for i, c := range s.Hosts[:min(len(s.Hosts), len(r.Hosts))] {
		if c != nil {
			r.Hosts[i].Counts, r.Summary.Hosts[r.Hosts[i].Name] = report.Counts(*c), report.Counts(*c)
		}
	}
}

// MayHaveChanged reports whether the run has made a change, started one, or run a command.
func (r *Run) MayHaveChanged() bool {
	started := func(e Entry) bool {
		return e.Kind == Exec || e.Result == report.Lost || (e.Result == report.Failed || e.Result == report.Rescued) && e.Steps != nil
	}
	unfinished := r.State != Ended || r.Interrupted || r.Partial
	return r.Total().Changed > 0 || !r.Check && (unfinished || slices.ContainsFunc(r.Entries, started))
}

// Only returns the part of the run that concerns some hosts. It has no Tasks and no Slowest, which are
// counted over all hosts.
func (r *Run) Only(match func(host string) bool) *Run {
	part := *r
	other := func(e Entry) bool { return e.Host != "" && !match(e.Host) }
	part.Entries, part.Unfinished = slices.DeleteFunc(slices.Clone(r.Entries), other), slices.DeleteFunc(slices.Clone(r.Unfinished), other)
	part.Hosts, part.Tasks = slices.DeleteFunc(slices.Clone(r.Hosts), func(h Host) bool { return !match(h.Name) }), nil
	part.Slowest = nil
	if r.Summary != nil {
		part.Summary = new(*r.Summary)
		part.Summary.Hosts = maps.Clone(r.Summary.Hosts)
		maps.DeleteFunc(part.Summary.Hosts, func(name string, _ report.Counts) bool { return !match(name) })
	}
	return &part
}

func (r *Run) at(ms int64) time.Time { return r.Started.Add(milliseconds(ms)) }

func milliseconds(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
