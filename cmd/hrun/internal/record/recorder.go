package record

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// These limits bound a record, and the memory that it takes to write or read one.
const (
	maxDetailed = 8 << 20  // bytes of distinct events, after which they lose their diffs and output
	maxDistinct = 24 << 20 // and after which new ones are only counted
	maxSeen     = 500_000  // results, after which only failures are kept
	maxTallies  = 5000

	// Tasks that do not apply have limits of their own, so that they crowd out nothing else.
	maxSkips     = 100_000
	maxSkipBytes = 2 << 20
)

// Ending is how a command ended.
type Ending struct {
	Status      int      // exit status
	Interrupted bool     // by a signal, or canceled by someone else
	Pending     bool     // the status only says that changes are pending
	Detached    bool     // it has left a distributed run that may go on
	Attach      string   // the ID of that run, if it is not that of the head
	Partial     bool     // workers may have made changes that they have not reported
	Errors      []string // that belong to no host

	AsRoot []string // the hosts on which it may have written to root's host record; nil if that is not known
}

// Recorder is a [report.Reporter] that condenses a run. It does no I/O, and is safe for
// concurrent use.
type Recorder struct {
	started time.Time
	policy  Policy
	updated chan struct{}

	mu      sync.Mutex
	batch   Batch
	hosts   map[string]*activity
	events  map[[sha256.Size]byte]int
	tallies map[[3]string]*tally
	timings reporttext.Timings
	end     end
	size    int // of the distinct events
	seen    int
	parts   reporttext.Parts
	skips   skips
}

// activity is what a host has been doing.
type activity struct {
	number  int
	span    [2]int64
	active  bool
	heldUp  bool // it has said why it skips its tasks
	started starts[int64]
}

// NewRecorder returns a recorder for a run on the hosts. Others may join later.
func NewRecorder(started time.Time, hosts []string, policy Policy) *Recorder {
	r := &Recorder{
		started: started, policy: policy, updated: make(chan struct{}, 1),
		hosts: make(map[string]*activity, len(hosts)), events: map[[sha256.Size]byte]int{}, tallies: map[[3]string]*tally{},
	}
	for _, name := range hosts {
		r.host(name)
	}
	return r
}

// Report implements [report.Reporter].
func (r *Recorder) Report(e report.Event) { r.add(r.policy.withoutOutput(Entry{Event: e})) }

// Exec records the result of a command.
func (r *Recorder) Exec(at time.Time, e report.Exec) {
	r.add(r.policy.withoutOutput(FromExec(at, e))) // so that all hosts share one event
}

// End records the end of the run. Nothing may be recorded after it.
func (r *Recorder) End(at time.Time, how Ending) {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := r.end
	last.Status, last.Stopped, last.Pending, last.Elapsed = how.Status, how.Interrupted, how.Pending, r.since(at)
	last.Left, last.Attach, last.Partial = how.Detached, how.Attach, how.Partial
	last.AsRoot = how.AsRoot
	for _, text := range how.Errors {
		last.Errors = append(last.Errors, r.policy.Error(text))
	}
	last.Spans = make([][2]int64, len(r.hosts))
	for _, h := range r.hosts {
		last.Spans[h.number] = h.span
	}
	last.Tasks = nil
	for _, t := range r.end.Tasks {
		kept := *t
		kept.Periods = slices.Clone(t.Periods)
		last.Tasks = append(last.Tasks, &kept)
	}
	if last.Summary != nil && at.After(r.started) { // a saved plan has no times
		last.Slowest = r.policy.slowest(r.timings.Slowest())
	}
	r.batch.End = &last
	r.notify()
}

// Updated receives when [Recorder.Take] has something new.
func (r *Recorder) Updated() <-chan struct{} { return r.updated }

// Take returns what has been recorded since the last call.
func (r *Recorder) Take() Batch {
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.batch
	r.batch = Batch{}
	return b
}

func (r *Recorder) add(e Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := r.since(e.Time)
	var complete bool
	e.Event, complete = r.parts.Join(e.Event)
	switch {
	case !complete:
		return
	case e.Kind == report.Done:
		r.summarize(e.Summary)
		return
	case e.Host == "":
		r.keep(e, noHost, at)
		return
	case e.Kind == report.NewHostKey && r.hosts[e.Host] == nil: // of a bastion, which is not a host of the run
		e.Task = e.Host
		r.keep(e, noHost, at)
		return
	}
	h := r.host(e.Host)
	if !h.active {
		h.active, h.span[0] = true, max(0, at-e.Took.Milliseconds())
	}
	h.span[1] = at
	switch e.Kind {
	case report.Progress:
		if e.Line != "" || !isTask(e.Task) || !h.started.add(e.Event, at) {
			return
		}
	case report.Skip:
		r.keepSkip(e, h.number, at)
		return
	case report.Task:
		t := r.tally(e.Event, at)
		began, ran := h.started.end(e.Event)
		t.Periods.add(periodOf(e.Event, at, began, ran))
		switch {
		case ran, e.Unchecked, e.Leftover != nil, e.Command != nil:
		case reporttext.IsProvisional(e.Event) && r.seen < maxSeen/2: // it must not crowd out a change
		case e.Result == report.OK && e.Found == "" && !e.Bridged && !e.Opaque && !e.Ran:
			t.OK++
			return
		case e.Result == report.Skipped && e.Err != nil && !h.heldUp:
			h.heldUp = true
		case e.Result == report.Skipped:
			t.Skipped++
			return
		}
	}
	r.keep(e, h.number, at)
}

// isTask reports whether a host's activity is a task, and so may change something. The engine's
// other activities always come with a line.
func isTask(activity string) bool {
	return !slices.Contains([]string{"", "probing", "connecting", "gathering facts"}, activity)
}

func (r *Recorder) keep(e Entry, host int, at int64) {
	if r.seen < maxSeen || e.Failed() {
		if n, ok := r.number(e); ok {
			r.batch.Seen = append(r.batch.Seen, [4]int64{int64(n), int64(host), at, e.Took.Milliseconds()})
			r.seen++
			r.notify()
			return
		}
	}
	if e.Kind != report.Progress {
		r.end.Omitted++
	}
}

// number returns the number of an event, which it shares with equal ones of other hosts.
func (r *Recorder) number(e Entry) (n int, ok bool) {
	sum := sha256.New()
	_ = json.NewEncoder(sum).Encode(store(e)) // it has only strings and numbers
	key := [sha256.Size]byte(sum.Sum(nil))
	if n, ok := r.events[key]; ok || r.size > maxDistinct {
		return n, ok
	}
	policy := r.policy
	if r.size > maxDetailed {
		policy.Diffs, policy.Output, policy.Printed = false, false, false
	}
	kept := policy.apply(e)
	if wanted := e.Kind == Exec && r.policy.Output || e.Kind != Exec && r.policy.Diffs; wanted && kept.Withheld {
		kept.TooLarge = true
	}
	if e.Command != nil && kept.Command == nil {
		kept.Withheld, kept.TooLarge = true, true
	}
	text, _ := json.Marshal(kept)
	n, r.size = r.distinct(), r.size+len(text)
	r.events[key], r.batch.Events = n, append(r.batch.Events, kept)
	return n, true
}

// distinct returns how many events have a number.
func (r *Recorder) distinct() int { return len(r.events) + len(r.skips.numbers) }

func (r *Recorder) tally(e report.Event, at int64) *tally {
	r.timings.Add(e)
	key := [3]string{e.Stage, e.Task}
	if e.Unnamed {
		key[2] = e.Place
	}
	t := r.tallies[key]
	if t == nil {
		if len(r.tallies) >= maxTallies {
			return &tally{}
		}
		o := outlet.Policy(r.policy)
		t = &tally{Stage: o.Name(e.Stage), Task: o.Title(e.Task, e.Playbook), Type: e.Type, Span: [2]int64{at, at}, Place: key[2]}
		r.tallies[key], r.end.Tasks = t, append(r.end.Tasks, t)
	}
	t.Span[1] = at
	return t
}

func (r *Recorder) summarize(s *report.Summary) {
	if s == nil {
		return
	}
	for name := range s.Hosts {
		r.host(name)
	}
	r.end.Summary = &summary{s.Check, s.Elapsed.Milliseconds(), make([]*counts, len(r.hosts)), s.Failed, s.Interrupted, s.ReadOnly}
	for name, c := range s.Hosts {
		r.end.Summary.Hosts[r.hosts[name].number] = new(counts(c))
	}
}

func (r *Recorder) host(name string) *activity {
	h := r.hosts[name]
	if h == nil {
		h = &activity{number: len(r.hosts)}
		r.hosts[name], r.batch.Hosts = h, append(r.batch.Hosts, name)
	}
	return h
}

func (r *Recorder) since(t time.Time) int64 { return max(0, t.Sub(r.started).Milliseconds()) }

func (r *Recorder) notify() {
	select {
	case r.updated <- struct{}{}:
	default:
	}
}
