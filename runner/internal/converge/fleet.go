package converge

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/internal/session/lockout"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// Session is what this package needs of a host. [session.Session] implements it with
// a shell and documents the methods; package simulation implements it in memory.
type Session interface {
	Connect(ctx context.Context, attempts int) error
	Do(context.Context, session.Batch, func(session.Result)) error
	Prepare(ctx context.Context, l *session.Link, progress func(string)) error
	AwaitReboot(context.Context, session.Reboot) (rebooted bool, err error)
	SetLock(session.Lock)
	Status() session.Status
	Redirect(inventory.Host)
	RunAs(context.Context, inventory.Host, session.Script) error
	Recover()
	Pin(pinned bool)
	Release()
	Close()
}

// Config is what all hosts of a run have in common. Open, Events and Forks are
// required; runner.Options documents the fields of the same name.
type Config struct {
	Open   func(inventory.Host) Session
	Events *event.Emitter
	Timing session.Timing

	Check       bool
	Forks       int
	LockWait    time.Duration
	TaskTimeout time.Duration
	FactTimeout time.Duration
	Tries       int
	Limit       func(host string) bool
	LimitText   string // the pattern that Limit matches, for playbooks
	Approve     func(planned report.Event) error

	// Planned holds the run to a saved plan, and is asked before Approve. Unless next is set, earlier
	// changes are still to be made, and a refusal only means that it is asked again after them.
	Planned func(change report.Event, next bool) error

	// Consent is asked after Planned, about each step that may alter the host. It may be nil.
	Consent func(Proposal) error

	// Moved gives changes the digests that a saved plan has for them in another checkout. It may be nil.
	Moved *planinput.Relocation

	// Delegated is told where a check plans a change that is not on the task's own host. It may be nil, and
	// hosts call it concurrently.
	Delegated func(change report.Event, delegate string)

	// Defined is told the other arguments of each change with secrets that a check finds, and all those of a
	// hidden one. It may be nil.
	Defined func(change report.Event, arguments string, hidden bool)

	// Premises are those of a check whose facts the run goes by. It may be nil.
	Premises Premises

	// DriftOnly says that no run is held to this check, and none gets its consent from it.
	DriftOnly bool

	FewerHandlers bool // see [program.Build.FewerHandlers]

	StrictCheck bool // no task counts as [report.Event.Harmless]

	HostRecord *hostrecord.Options // complete; nil if no host keeps a record
	Lockout    *lockout.Hosts      // nil unless hosts undo a run that locks hrun out
	Book       *prune.Book         // gets what the hosts describe; may be nil

	LoginOf func(inventory.Host) hostrecord.Login // for the host record; may be nil

	Peers *Peers // nil unless the run is distributed

	// Sequential does all work in the caller's goroutine, even that of hosts
	// that may wait for each other. It is for simulated hosts.
	Sequential bool

	// NoLookahead probes and applies one task at a time. It is the reference for tests: the
	// results are the same, and take more round trips.
	NoLookahead bool

	// FallbackPlan may supply the change of a task that would fail because it cannot be
	// planned. It is for simulated hosts, which do not show side effects of changes.
	FallbackPlan func(stage, host string, probable tasks.Change, err error) (tasks.Change, error)
}

// Fleet is the hosts of one run.
type Fleet struct {
	// Set by [NewFleet]:
	cfg   Config
	peers *peers // nil unless the run is distributed

	// Only [Fleet.Host] adds a host, and none is ever removed.
	mu    sync.RWMutex // guards hosts
	hosts map[string]*Host

	// Written without a lock between stages, while no host is at work:
	keepsResults bool            // see [Fleet.KeepResults]
	staged       map[string]bool // see [Fleet.BeginStage]
	filtered     bool            // the run selects tags or stages
	origins      localOrigins    // see [Fleet.NoteOrigins]; hosts only fill its caches

	// Any host may write these at any time. [peers.learn] adds what other workers have done.
	changes atomic.Int64              // counts apply scripts on all hosts; the clock that dates observations
	sleeps  atomic.Int64              // how often the clock was advanced for a wait, not a change
	resumed atomic.Pointer[time.Time] // when the last such wait ended; see [Host.responsive]
	expired atomic.Int64              // see [Fleet.expire]
	planned atomic.Bool               // check mode: some host would change
	halted  atomic.Bool               // a flow has stopped the run
	toClear sync.Map                  // see [program.Driver.ClearFailures]
	memory  sync.Map                  // see [program.Surroundings.Memory]
	kernels sync.Map                  // boot ID to *queue; see [queueEntry.awaitFiles]

	keepingCalls atomic.Int64 // of the branches without [program.Branch.KeepsNothing], on any host

	// Any host may add to these, each of which has its own lock:
	local        localChanges
	machines     machines     // check mode
	irreversible irreversible // check mode
	restored     restoredPaths
	readings     readings
}

// NewFleet returns a fleet without hosts.
func NewFleet(cfg Config) *Fleet {
	f := &Fleet{cfg: cfg, hosts: map[string]*Host{}, origins: localOrigins{started: time.Now()}}
	if cfg.Peers != nil {
		f.peers = newPeers(f, *cfg.Peers)
	}
	return f
}

// Host returns a host, and adds it if it is new.
func (f *Fleet) Host(in inventory.Host) *Host {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.hosts[in.Name] == nil {
		f.hosts[in.Name] = newHost(f, in)
	}
	return f.hosts[in.Name]
}

// Lookup returns the host of that name, or nil.
func (f *Fleet) Lookup(name string) *Host {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.hosts[name]
}

func (f *Fleet) size() int {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return len(f.hosts)
}

// Hosts returns all hosts, sorted by name. No host may be at work.
func (f *Fleet) Hosts() []*Host {
	return slices.SortedFunc(maps.Values(f.hosts), func(a, b *Host) int { return cmp.Compare(a.Name, b.Name) })
}

// Selected reports whether the run's limit includes the host.
func (f *Fleet) Selected(name string) bool { return f.cfg.Limit == nil || f.cfg.Limit(name) }

// Announce tells the user which of the hosts are queried despite the limit.
func (f *Fleet) Announce(queried []string) {
	const shown = 5
	outside := slices.DeleteFunc(slices.Clone(queried), f.Selected)
	if n := len(outside); n > shown {
		outside = append(outside[:shown], fmt.Sprintf("and %d more", n-shown))
	}
	if len(outside) > 0 {
		f.cfg.Events.Warn(warning.OutsideLimit.Label("the recipe needs values from hosts outside the limit, and queries them read-only: " + strings.Join(outside, ", ")))
	}
}

// Events returns the emitter of the run.
func (f *Fleet) Events() *event.Emitter { return f.cfg.Events }

// Check reports whether the run is in check mode.
func (f *Fleet) Check() bool { return f.cfg.Check }

// Changed reports whether the run has started to change any host.
func (f *Fleet) Changed() bool { return f.changes.Load() > f.sleeps.Load() }

// Halted reports whether a flow has stopped the run.
func (f *Fleet) Halted() bool { return f.halted.Load() }

// Readmit clears the failures of the hosts that a flow has asked that for. No host may be at work.
func (f *Fleet) Readmit() {
	for name, clears := range f.toClear.Range {
		if h := f.hosts[name.(string)]; h != nil && clears == true {
			h.Outcome.clear()
			h.conn.losses = 0
		}
	}
	f.toClear.Clear()
}

// Width says how many hosts work at the same time.
type Width int

// The widths other than a number of hosts.
const (
	Forks Width = 0 // as configured
	All   Width = -1
)

func (f *Fleet) width(w Width) int {
	if f.cfg.Sequential {
		return 1
	}
	return cmp.Or(int(w), f.cfg.Forks)
}

// parallel calls work with 0 to n-1. A goroutine starts only once it can run.
func (f *Fleet) parallel(w Width, n int, work func(int)) {
	var g errgroup.Group
	g.SetLimit(f.width(w))
	for i := range n {
		if f.cfg.Sequential {
			work(i)
		} else {
			g.Go(func() error { work(i); return nil })
		}
	}
	_ = g.Wait() // work records its own failures
}

// Barrier marks a point between stages. Until the next one, hosts that query each
// other go by the state that they have now.
func (f *Fleet) Barrier() {
	f.snapshot()
	for _, h := range f.hosts {
		h.conn.policy = recipes.Unreachable{}
	}
}

func (f *Fleet) snapshot() {
	for _, h := range f.hosts {
		h.atBarrier.failed = h.Failed()
		h.atBarrier.changing = h.Outcome.changing()
	}
}

// Counts returns the counts of every host.
func (f *Fleet) Counts() map[string]report.Counts {
	all := make(map[string]report.Counts, len(f.hosts))
	for name, h := range f.hosts {
		all[name] = h.counts()
	}
	return all
}

// Close disconnects all hosts, and drops the secrets that were cached for the run.
func (f *Fleet) Close() {
	if f.cfg.Lockout != nil {
		f.cfg.Lockout.Close()
	}
	hosts := f.Hosts()
	f.Locally(All, hosts, func(h *Host) { h.session.Close() })
	for _, h := range hosts {
		inventory.EndRun(h.inventory)
	}
}
