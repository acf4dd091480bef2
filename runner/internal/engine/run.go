package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/schedule"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// run is the parts of one run.
type run struct {
	engine    Engine
	started   time.Time
	events    *event.Emitter
	sessions  *session.Manager
	fleet     *converge.Fleet
	scheduler *schedule.Scheduler
	results   event.Callback // delivers the results of Exec and Gather
}

func (e Engine) start(ctx context.Context) *run {
	r := &run{engine: e, started: time.Now(), events: &event.Emitter{Reporter: e.Reporter, Audience: e.Audience, Accepted: e.Accepted, Refused: e.Refused}}
	r.events.Callback.Canceled, r.results.Canceled = e.impatience(ctx), e.impatience(ctx)
	r.events.Mask.Outer = e.Learned
	if e.Secrets != nil {
		r.events.Mask.Follow(e.Secrets)
	}
	if e.Known != nil {
		r.events.Mask.FollowSet(e.Known)
	}
	shells := session.Config{Dialer: e.Dialer, Events: r.events, Timing: e.Timing, DialTimeout: cmp.Or(max(e.DialTimeout, 0), DefaultDialTimeout)}
	shells.StopIfKilled = program.BuildOf(ctx).StopIfKilled
	shells.Look = !e.Check && !e.onlyQueries || e.Premises != nil
	var premises Premises
	if e.Premises != nil && !e.Check {
		premises = *e.Premises
	}
	if e.Patient { // the user can interrupt again
		shells.InstallWait = context.Background()
	}
	var peers *converge.Peers
	if e.share != nil {
		peers = &e.share.peers
		shells.ID, shells.Succeeds = peers.Log.ID, peers.Log.Past.Workers
		shells.InstallWait, _ = peers.Log.Guard(context.Background()) // a worker that has to hand over does not wait
	}
	r.sessions = session.NewManager(shells)
	r.fleet = converge.NewFleet(converge.Config{
		Open:   func(h inventory.Host) converge.Session { return r.sessions.Session(h) },
		Events: r.events, Timing: e.Timing, Check: e.Check, Forks: e.forks(), Tries: e.Tries, LockWait: e.LockWait,
		TaskTimeout: e.TaskTimeout, FactTimeout: e.FactTimeout, Limit: e.Limit, LimitText: e.LimitText, Approve: e.Approve, NoLookahead: e.NoLookahead,
		Planned: e.Planned, Consent: e.Consent, Moved: e.Moved, Delegated: e.Delegated, Defined: e.Defined,
		DriftOnly: e.DriftOnly, StrictCheck: e.StrictCheck, Premises: premises, Peers: peers, HostRecord: e.HostRecord,
		Lockout: r.protection(), Book: e.book(), FewerHandlers: program.BuildOf(ctx).FewerHandlers,
		LoginOf: func(h inventory.Host) hostrecord.Login { return r.sessions.LoginOf(ctx, h) },
	})
	r.scheduler = &schedule.Scheduler{Fleet: r.fleet, Serial: e.Serial, MaxFail: e.MaxFail, LockWait: e.LockWait}
	return r
}

// follow masks the secrets of the plays and hosts, including those that they only
// read later.
func (r *run) follow(plays []*recipes.Play, hosts []inventory.Host) error {
	r.events.Mask.FollowPlays(plays, hosts)
	return r.events.Mask.Err()
}

func (r *run) stages(ctx context.Context, now, later []*recipes.Stage) {
	r.events.Mask.AddStages(now)
	for _, s := range now {
		// Users do not think of the control node when they write a limit.
		if len(s.Hosts) == 1 && !s.ReadOnly() && program.IsAuxiliary(s.Hosts[0].Host) && !r.fleet.Selected(s.Hosts[0].Name) {
			r.events.Warn(warning.OutsideLimit.Label("stage " + s.Name + " is skipped: it runs on " + s.Hosts[0].Name + ", which is outside the limit"))
		}
	}
	r.warnOfUnlisted(now)
	r.scheduler.Run(ctx, now, later)
}

// warnOfUnlisted names the hosts that a recipe has added itself, and that the limit leaves
// out because no pattern can match them.
func (r *run) warnOfUnlisted(stages []*recipes.Stage) {
	for _, s := range stages {
		for _, h := range s.Hosts {
			if p := s.Play(); p != nil && p.Inventory != nil && !program.IsAuxiliary(h.Host) && !r.fleet.Selected(h.Name) {
				if _, listed := p.Inventory.Host(h.Name); !listed {
					r.events.Warn(warning.OutsideLimit.Label(h.Name + " is skipped: it is not in the inventory, and so is outside the limit"))
				}
			}
		}
	}
}

// finish reports the summary, and returns it with all errors. Err is what ended the run
// early, if anything did.
func (r *run) finish(ctx context.Context, stages []*recipes.Stage, err error) (report.Summary, error) {
	if errors.Is(err, ctx.Err()) { // failures adds it
		err = nil
	}
	if err == nil && ctx.Err() == nil {
		r.fleet.SettleUndos(ctx, r.fleet.Hosts())
		r.fleet.WarnOfLeftovers()
	}
	r.fleet.RecordSequels(ctx)
	r.fleet.WarnOfOutages()
	r.fleet.WarnOfIrreversible()
	r.fleet.WarnOfShownSecrets()
	r.scheduler.Finish(ctx)
	err = errors.Join(r.failures(ctx, stages), r.events.Mask.Error(cmp.Or(err, r.scheduler.Err())))
	summary := report.Summary{
		Check: r.engine.Check, Elapsed: time.Since(r.started), Hosts: r.fleet.Counts(), Failed: err != nil, Interrupted: ctx.Err() != nil,
		ReadOnly: len(stages) > 0 && !slices.ContainsFunc(stages, func(s *recipes.Stage) bool { return !s.ReadOnly() }),
	}
	maps.DeleteFunc(summary.Hosts, func(name string, _ report.Counts) bool { return r.fleet.Lookup(name).Elsewhere() })
	r.events.Emit(report.Event{Kind: report.Done, Summary: &summary})
	return summary, errors.Join(err, r.events.Err())
}

// failures returns the context's error and those of the hosts: in the order of the
// stages, and then of the hosts that were only queried.
func (r *run) failures(ctx context.Context, stages []*recipes.Stage) error {
	var hosts []*converge.Host
	for _, in := range hostsOf(stages) {
		hosts = append(hosts, r.fleet.Lookup(in.Name))
	}
	var all *multierror.Error
	for _, h := range distinct(append(hosts, r.fleet.Hosts()...)) {
		for _, err := range h.Outcome.Errors() {
			if !errors.Is(err, ctx.Err()) && !h.Elsewhere() {
				all = multierror.Append(all, r.events.Mask.Error(err))
			}
		}
	}
	if r.engine.share != nil { // the client knows better why it was canceled
		return all.ErrorOrNil()
	}
	return errors.Join(fault.Canceled(ctx), all.ErrorOrNil())
}

// working returns the hosts that have work in the stages, each once.
func (r *run) working(stages []*recipes.Stage) (hosts []*converge.Host) {
	for _, in := range hostsOf(stages) {
		if r.fleet.Selected(in.Name) {
			hosts = append(hosts, r.fleet.Lookup(in.Name))
		}
	}
	return distinct(hosts)
}

func (r *run) close() {
	if e := r.engine; e.Premises != nil && e.Check {
		*e.Premises = r.fleet.Premises()
	}
	r.fleet.Close()
	r.sessions.Close()
	r.events.Mask.Refresh() // for Engine.Learned
}

func hostsOf(stages []*recipes.Stage) (all []inventory.Host) {
	for _, s := range stages {
		for _, h := range s.Hosts {
			all = append(all, h.Host)
		}
	}
	return all
}

// distinct removes repeated hosts, and nil.
func distinct(hosts []*converge.Host) []*converge.Host {
	seen := map[*converge.Host]bool{nil: true}
	return slices.DeleteFunc(hosts, func(h *converge.Host) bool {
		repeated := seen[h]
		seen[h] = true
		return repeated
	})
}

// DefaultDialTimeout applies unless [Engine.DialTimeout] is positive.
const DefaultDialTimeout = 10 * time.Second
