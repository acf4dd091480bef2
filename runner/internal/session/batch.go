package session

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/builtin"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// Batch is what a shell runs in one round trip: the probes or the chain, then the
// scripts. An empty batch only makes a new shell take its lock.
type Batch struct {
	Probes []Probe

	// Chain, if not empty, applies changes to the first tasks of Probes. See
	// [wire.Batch.Chain] for its results.
	Chain []Link

	// Then are probed after the chain, however that ends.
	Then []Probe

	Scripts []Script

	// Record is nil unless a link has a Record.
	Record *recordscript.Chain

	// Watch means that this or a later batch has steps with a [program.Login].
	Watch bool

	// These may be nil. They get the ID of a task, and must not call the session.
	Applying func(id int)              // its apply script has started
	Printed  func(id int, line string) // by its apply script; called from other goroutines
	Slow     func(id int)              // its probe takes a while; called from other goroutines

	timeouts map[int]time.Duration // by ID
	alone    bool                  // the run has no other session
	unlocked bool                  // see [wire.Batch.Unlocked]
	outdated bool                  // the chain has changed the shell's login, so the results of Then are void

	elsewhere sh.Script // see [withoutRecord]

	chainSent *bool // a shell may have got the chain; shared by all copies of the batch, and may be nil
}

// Probe asks for the state of a task.
type Probe struct {
	ID       int // of the task on its host
	Revision int // changes if another task gets this ID; the shell caches probes
	Task     tasks.Task
	User     string        // that the probe runs as; empty means the shell's
	Timeout  time.Duration // for each script of the task; 0 means none

	Ahead bool // the task is not due yet, so the probe may be left out

	// How events identify the task.
	Owner string
	Step  *program.Step
}

// onlyAhead reports whether the batch has probes, and nothing that is due.
func (b *Batch) onlyAhead() bool {
	return len(b.Probes) > 0 && len(b.Chain)+len(b.Scripts) == 0 && !slices.ContainsFunc(b.Probes, func(p Probe) bool { return !p.Ahead })
}

// Link applies a change if the task's probe still prints what it was planned from.
// A link with an empty change only guards those after it. See [Session.Prepare].
type Link struct {
	ID     int
	Seen   string
	Change tasks.Change
	User   string           // that the change runs as; empty means the shell's
	Login  *program.Login   // of its step
	Notify []program.Marker // recorded as pending before the change starts
	Early  bool             // see [wire.Link.Early]
	Edit   *program.Edit    // see [wire.Link.Edit]

	Reply       *program.Reply // see [wire.Link.Reply]
	Speculative bool
	Absence     *Absence
	FollowUp    *FollowUp
	Record      *recordscript.Entry // may be nil

	// Writer is the task if a series may apply its change, and nil otherwise. See [Link.InSeries].
	Writer tasks.Task

	// JobLimit, if not 0, lets the change go on for that long without a connection; see [wire.Job]. The
	// link must be the only one of its chain.
	JobLimit time.Duration

	wire wire.Link
	job  wire.Job // empty unless the prepared link is one
}

// Parts of a link.
type (
	Absence  = wire.Absence
	FollowUp = wire.FollowUp
)

// InSeries reports whether the prepared link is applied as a [tasks.Write], and not by its script.
func (l Link) InSeries() bool { return l.wire.Write != nil }

// Script is a script other than the probe or the apply script of a task.
type Script struct {
	Purpose Purpose
	Removes []string // the names of the markers that Body removes, for a simulation
	Body    sh.Script
	Timeout time.Duration    // 0 means none
	User    string           // that Body runs as; empty means the shell's
	Login   *program.Login   // of its step, if any
	Notify  []program.Marker // recorded as pending before Body runs
}

// Purpose says what a script is for.
type Purpose int

// The purposes of scripts.
const (
	Command Purpose = iota
	Fact            // finds in $hrun_sent when it was sent
	Query           // prints the input of a deferred task
	Preview
	Rank
	Notification
	Listing // of the pending handlers
)

// String returns what errors call such a script.
func (p Purpose) String() string {
	return [...]string{Command: "script", Fact: "probe", Query: "probe", Preview: "preview", Rank: "rank", Notification: "recording the pending handlers", Listing: "script"}[p]
}

// Kind says what a result is of.
type Kind = wire.Kind

// The kinds of result.
const (
	Probed  = wire.Probed
	Applied = wire.Applied
	Guarded = wire.Guarded // only if the guard of a link timed out
	Stale   = wire.Stale   // ends a chain; ID is the index in [Batch.Probes] of the first task that was not done
	Ran     = wire.Ran     // ID is the index in [Batch.Scripts]
)

// Result is the outcome of one script.
type Result struct {
	Kind           wire.Kind
	ID             int
	Status         int // exit status
	Stdout, Stderr string
	Cut            bool // only the first 16 MiB of an output were kept
	Took           time.Duration
	Err            error // why the script failed: mostly a [*fault.ScriptError] or a [*fault.TimeoutError]
}

// TimedOut reports whether the script exceeded its timeout.
func (r Result) TimedOut() bool { return fault.Is[*fault.TimeoutError](r.Err) }

// probeOf returns a task's probe in a form in which "set -e" works, although a guard is a condition. The built-in
// tasks do that themselves for the scripts that they are given.
func probeOf(t tasks.Task) sh.Script {
	if builtin.Is(t) {
		return t.Probe()
	}
	return errexit.Isolated(t.Probe())
}

// encode writes the batch as a shell program. Defined holds the revision of each
// probe that the shell has cached, and is updated.
func (b *Batch) encode(out *wire.Batch, defined map[int]int) {
	b.timeouts = make(map[int]time.Duration, len(b.Probes))
	all := slices.Concat(b.Probes, b.Then)
	for _, p := range all {
		b.timeouts[p.ID] = p.Timeout
		if revision, ok := defined[p.ID]; !ok || revision != p.Revision {
			out.Define(p.ID, asUser(p.User, p.login(), probeOf(p.Task)))
		}
	}
	out.Holds(max(len(defined), len(all)))
	if len(b.Chain) > 0 {
		links, probes := make([]wire.Link, len(b.Chain)), questions(b.Probes)
		for i, l := range b.Chain {
			links[i] = l.wire
			links[i].Of, links[i].Prologue = probes[i].Of, probes[i].Prologue
			links[i].Reply, links[i].Speculative = l.Reply, l.Speculative
			links[i].Absence, links[i].FollowUp = l.Absence, l.FollowUp
			if b.Record != nil {
				links[i].Record = l.Record
			}
			links[i].Fresh = i > 0 && l.Login != nil && !b.Chain[i-1].Change.Empty()
		}
		out.Chain(links, probes[len(links):]...)
	} else {
		out.Observe(questions(b.Probes))
	}
	if len(b.Then) > 0 {
		if b.needsLogin() {
			out.Recheck(func() { b.outdated = true })
		}
		out.Observe(questions(b.Then))
	}
	for _, p := range all { // last, because a task may panic
		defined[p.ID] = p.Revision
	}
	sent := time.Now()
	for i, s := range b.Scripts {
		body := program.MarkPending(s.Notify, asUser(s.User, s.Login, s.Body), "false")
		if s.Purpose == Fact {
			body = sh.Script(fmt.Sprintf("hrun_sent=%d.%09d\n", sent.Unix(), sent.Nanosecond())) + body
		}
		out.Run(i, body)
	}
}

// asUser returns a script of a step as the shell runs it. With a login, that is a shell of the user.
func asUser(user string, login *program.Login, script sh.Script) sh.Script {
	if login == nil {
		return runas.Task(user, script)
	}
	if script == "" {
		return ""
	}
	return wire.Prologue(login) + script
}

func questions(of []Probe) []wire.Probe {
	probes := make([]wire.Probe, len(of))
	for i, p := range of {
		probes[i] = wire.Probe{Task: p.ID, Awaits: p.awaits(), Prologue: wire.Prologue(p.login())}
		if p.User == "" || p.login() != nil { // questions run as the shell's user
			probes[i].Of = p.Task
		}
	}
	return probes
}

func (p Probe) awaits() bool {
	_, until := p.Task.(wait.Until)
	return until || p.Step != nil && p.Step.Probing.Awaits
}

// describe returns what errors call a script of the batch, and its timeout.
func (b *Batch) describe(k wire.Kind, id int) (what string, timeout time.Duration) {
	if k == Ran {
		return b.Scripts[id].Purpose.String(), b.Scripts[id].Timeout
	}
	if k == Applied {
		return "remedy", b.timeouts[id]
	}
	return "probe", b.timeouts[id]
}

var errCut = errors.New("the probe prints more than 16 MiB")

func (b *Batch) result(w wire.Result) Result {
	w = b.exposeMissing(w)
	r := Result{Kind: w.Kind, ID: w.Task, Status: w.Status, Stdout: w.Stdout, Stderr: w.Stderr, Cut: w.Cut, Took: w.Took}
	switch {
	case r.Status != 0:
		what, _ := b.describe(r.Kind, r.ID)
		e := &fault.ScriptError{What: what, Status: r.Status, Stderr: r.Stderr}
		if r.Kind == Applied {
			e.Stdout = fault.Tail(r.Stdout)
		}
		r.Err = e
	case r.Cut && r.Kind == Ran && (b.Scripts[r.ID].Purpose == Fact || b.Scripts[r.ID].Purpose == Query):
		r.Err = errCut
	}
	return r
}
