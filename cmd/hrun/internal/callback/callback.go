// Package callback prints a run as Ansible's stdout callbacks do, and passes the same on to callback plugins.
// The engine's events decide the status of each task, and the interpreter supplies the results.
package callback

import (
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// Options configure the output. All are required.
type Options struct {
	ansiblecfg.Output
	Stdout, Stderr io.Writer
	Color          bool
	Columns        int // of the terminal, or 0
	Check          bool

	Log *Log // gets a copy of the output; may be nil

	OnlyPlugins bool // the command has its own output, so the run only serves callback plugins
	NoDiffs     bool // plugins get none, although the tasks ask for them

	Warn func(string)
	Mask func(string) string
}

// format is one kind of output. Its methods are called one at a time.
type format interface {
	play(p observe.Play, hasHosts bool)
	start(t observe.Task, alone bool) // alone: no host is at another task
	retry(t observe.Task, left int)
	item(result)
	result(result)
	finish(*stats)
}

// Run follows one run. It is an [observe.Observer] and a [report.Reporter].
type Run struct {
	registry registry
	options  Options
	screen   *screen
	feed     atomic.Pointer[feed] // nil unless plugins run

	mu       sync.Mutex
	format   format
	projects []observe.Project // until the plugins are loaded
	plays    []observe.Play
	hosts    map[string]*host
	working  map[string]int  // how many hosts are at each task, by [key]
	begun    map[string]bool // the IDs of the batch's tasks
	stats    stats
	warnings reporttext.Warnings

	reading, started, loaded bool
}

// host is what is known of a host's latest task.
type host struct {
	task     observe.Task
	open     bool           // the task has not ended
	events   []report.Event // that no result has accounted for yet
	items    []result
	includes []observe.Include
	lockWait bool
}

// New returns the callback that the options select.
func New(o Options) *Run {
	r := &Run{options: o, screen: &screen{Options: o}, hosts: map[string]*host{}, working: map[string]int{}, begun: map[string]bool{}}
	r.format = silent{}
	if !o.OnlyPlugins {
		r.format = newNative(r.screen)
	}
	return r
}

// key is equal for the hosts that are at the same task.
func key(t observe.Task) string { return t.ID + " " + t.Place.String() }

// at calls f with the state of a host, and with the run locked.
func (r *Run) at(name string, f func(*host)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.hosts[name] == nil {
		r.hosts[name] = &host{task: observe.Task{Host: name}}
	}
	f(r.hosts[name])
}

// Load implements [observe.Observer].
func (r *Run) Load() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.plays, r.reading = nil, true
}

// Reading reports whether the run has got as far as reading the playbooks.
func (r *Run) Reading() bool { return r.reading }

// Read implements [observe.Observer].
func (r *Run) Read(p observe.Play) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.plays = append(r.plays, p)
}

// Play implements [observe.Observer].
func (r *Run) Play(p observe.Play, hasHosts bool) {
	p.Name = r.options.Mask(p.Name)
	if f := r.feed.Load(); f != nil {
		r.beforePlay(f, p)
		defer f.wait() // a plugin may stop the run here
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.started = true
	clear(r.begun)
	r.format.play(p, hasHosts)
}

// Start implements [observe.Observer].
func (r *Run) Start(t observe.Task) {
	r.at(t.Host, func(h *host) {
		*h = host{task: t, open: true}
		r.working[key(t)]++
		r.begun[t.ID] = true
		r.format.start(t, len(r.working) == 1)
	})
	if r.Lockstep() {
		r.feed.Load().wait()
	}
}

// Retry implements [observe.Observer].
func (r *Run) Retry(name string, left int) {
	r.at(name, func(h *host) { r.format.retry(h.task, left) })
}

// Include implements [observe.Observer].
func (r *Run) Include(name string, i observe.Include) {
	r.at(name, func(h *host) { h.includes = append(h.includes, i) })
}

// Terse implements [observe.Terse].
func (r *Run) Terse() bool { return !r.options.JSON && r.options.Verbosity == 0 && !r.Running() }

// Item implements [observe.Observer].
func (r *Run) Item(name string, got observe.Result) {
	r.at(name, func(h *host) {
		item := judge(h.task, got, h.events)
		h.events, h.items = nil, append(h.items, item)
		r.format.item(item)
	})
}

// Result implements [observe.Observer].
func (r *Run) Result(name string, got observe.Result) {
	r.at(name, func(h *host) {
		h.open = false
		r.working[key(h.task)]--
		if r.working[key(h.task)] == 0 {
			delete(r.working, key(h.task))
		}
		if got.Values == nil && len(h.events) == 0 { // the host is lost, which an event will say, or the run is canceled
			return
		}
		whole := judge(h.task, got, h.events)
		if len(h.events) == 0 {
			whole.sumUp(h.items)
		}
		if !whole.failed() && whole.status != waiting {
			whole.includes = h.includes
		}
		r.conclude(whole)
	})
}

func (r *Run) conclude(whole result) {
	r.stats.count(whole)
	r.format.result(whole)
}

// Report implements [report.Reporter].
func (r *Run) Report(e report.Event) {
	isResult := e.Kind == report.Host || e.Kind == report.Task && e.Playbook
	if r.options.OnlyPlugins && !isResult {
		return
	}
	switch e.Kind {
	case report.Warning:
		r.mu.Lock()
		_, first := r.warnings.Add(e.Warning)
		r.mu.Unlock()
		if first || r.options.Verbosity > 0 {
			r.options.Warn(e.Warning)
		}
	case report.Progress:
		r.at(e.Host, func(h *host) {
			if e.Task == "waiting for the lock" && !h.lockWait {
				h.lockWait = true
				r.screen.warn(e.Host + ": " + e.Task + ", " + e.Line)
			}
		})
	case report.Host:
		r.at(e.Host, func(h *host) { r.conclude(lost(r.lastTask(h), e)) })
	case report.Task:
		if e.Edits != nil && !r.options.OnlyPlugins { // Ansible's lines have no place for them
			r.options.Warn(e.Host + ": " + reporttext.Edits(e.Edits))
		}
		r.at(e.Host, func(h *host) { r.taskEvent(h, e) })
	}
}

// lastTask returns the task under which a failure of the host itself is shown.
func (r *Run) lastTask(h *host) observe.Task {
	if !r.begun[h.task.ID] {
		return observe.Task{Host: h.task.Host, Title: "Connecting"}
	}
	return h.task
}

// taskEvent keeps an event for the result of the host's task, or shows one that has none.
func (r *Run) taskEvent(h *host, e report.Event) {
	switch {
	case h.open:
		h.events = append(h.events, e)
	case e.Result == report.Changed: // it has run ahead of the play, which has then ended early
		r.conclude(judge(observe.Task{Host: e.Host, ID: e.ID, Title: e.Task}, observe.Result{Values: map[string]any{}}, []report.Event{e}))
	case r.options.OnlyPlugins && e.Result == report.Waiting: // it is from the check of --assert-idempotent
	case r.begun[e.ID]: // another host has run the task for all, and has failed
	case slices.Contains([]report.Result{report.Failed, report.Waiting}, e.Result):
		r.conclude(judge(observe.Task{Host: e.Host, ID: e.ID, Title: e.Task}, observe.Result{Fails: true}, []report.Event{e}))
	}
}

// SkipAll shows the plays of a run that has no hosts.
func (r *Run) SkipAll() {
	for _, p := range r.plays {
		r.Play(p, false)
	}
}

// Started reports whether the run has got as far as a play or a host.
func (r *Run) Started() bool { return r.started || len(r.stats.hosts) > 0 }

// Finish prints the recap.
func (r *Run) Finish() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.format.finish(&r.stats)
	repeats := 0
	for _, w := range r.warnings.All {
		repeats += len(w.Also)
	}
	if repeats > 0 && r.options.Verbosity == 0 {
		r.screen.warn("the warnings also apply to " + reporttext.Plural(repeats, "more place") + "; -v shows all")
	}
	if r.stats.waiting && !r.options.OnlyPlugins {
		r.screen.warn("the tasks that are waiting could not be checked, and may change something; the recap counts them as skipped")
	}
}

// Close does nothing, because the output leaves the terminal free for prompts.
func (r *Run) Close() {}

// Err returns the first error in writing.
func (r *Run) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.screen.err
}
