package schedule

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// trial is one run on hosts in memory, which are named by single letters. Its clock is that of
// package synctest, so the timeline shows exactly which hosts work together.
type trial struct {
	*Scheduler
	t      *testing.T
	ctx    context.Context
	cancel context.CancelFunc
	began  time.Time
	config converge.Config
	play   *recipes.Play
	hosts  map[string]*fakeHost

	mu     sync.Mutex
	acts   []act
	events []report.Event
}

// act is something that has begun on a host.
type act struct {
	at         time.Duration
	host, what string
	detail     bool // it concerns the lock or the connection
}

// rule runs a subtest with a new trial.
func rule(t *testing.T, name string, test func(*trial)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(newTrial(t)) })
	})
}

func newTrial(t *testing.T) *trial {
	r := &trial{Scheduler: &Scheduler{}, t: t, began: time.Now(), play: &recipes.Play{}, hosts: map[string]*fakeHost{}}
	r.ctx, r.cancel = context.WithCancel(t.Context())
	for _, in := range named("abcdef") {
		r.hosts[in.Name] = &fakeHost{trial: r, name: in.Name, machine: in.Name, rank: "0", done: map[string]bool{}, pending: map[sh.Script]bool{}}
	}
	open := func(in inventory.Host) converge.Session { return r.hosts[in.Name] }
	r.config = converge.Config{Open: open, Events: &event.Emitter{Reporter: r}, Forks: 10, Tries: 1}
	return r
}

func named(letters string) (hosts []inventory.Host) {
	for _, letter := range letters {
		hosts = append(hosts, inventory.Host{Name: string(letter)})
	}
	return hosts
}

// stage adds a stage in which each host has one task, with the name of the stage.
func (r *trial) stage(name, hosts string) *recipes.Stage {
	return r.stageOf(name, hosts, func(h *recipes.Host) { h.Do(task{name}) })
}

func (r *trial) stageOf(name, hosts string, work func(*recipes.Host)) *recipes.Stage {
	return r.play.Stage(name, named(hosts), recipes.RoleFunc(func(h *recipes.Host) error {
		work(h)
		return nil
	}))
}

// on sets something up on each of some hosts.
func (r *trial) on(hosts string, setUp ...func(*fakeHost)) {
	for _, in := range named(hosts) {
		for _, f := range setUp {
			f(r.hosts[in.Name])
		}
	}
}

func (r *trial) fleet() *converge.Fleet {
	if r.Fleet == nil {
		r.Fleet = converge.NewFleet(r.config)
	}
	return r.Fleet
}

// run runs the stages that were added since its last call.
func (r *trial) run(later ...*recipes.Stage) {
	r.fleet()
	now := slices.DeleteFunc(r.play.Stages, func(s *recipes.Stage) bool { return slices.Contains(later, s) })
	r.play.Stages = later
	r.Run(r.ctx, now, later)
}

func (r *trial) Report(e report.Event) { r.events = append(r.events, e) }

// timeline returns a text such as "a:x b:x | c:x", in which a bar separates different times.
func (r *trial) timeline(details bool) string {
	acts := slices.DeleteFunc(slices.Clone(r.acts), func(a act) bool { return a.detail && !details })
	slices.SortStableFunc(acts, func(a, b act) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.host, b.host)) })
	var words []string
	for i, a := range acts {
		if i > 0 && a.at != acts[i-1].at {
			words = append(words, "|")
		}
		words = append(words, a.host+":"+a.what)
	}
	return strings.Join(words, " ")
}

// outcomes says why hosts have not done all their work.
func (r *trial) outcomes() string {
	var all []string
	for _, h := range r.Fleet.Hosts() {
		if word := outcome(&h.Outcome); word != "" {
			all = append(all, h.Name+" "+word)
		}
	}
	return strings.Join(all, ", ")
}

func outcome(o *converge.Outcome) string {
	err := errors.Join(o.Errors()...)
	stopped, isStopped := errors.AsType[*fault.StoppedError](err)
	uncreated, isUncreated := errors.AsType[*fault.NotCreatedError](err)
	switch {
	case isStopped && stopped.Locked != "":
		return "stopped by the lock of " + stopped.Locked
	case isStopped:
		return "stopped in " + stopped.Stage
	case isUncreated && uncreated.Failed:
		return "not created"
	case o.Absent():
		return "absent"
	case o.Locked():
		return "locked"
	case o.Unreached():
		return "unreachable"
	case errors.Is(err, context.Canceled):
		return "canceled"
	case err != nil:
		return "failed"
	}
	return ""
}

// want runs the stages, and compares the timeline of the tasks and the outcomes.
func (r *trial) want(timeline, outcomes string) {
	r.t.Helper()
	r.run()
	r.equal("timeline", r.timeline(false), timeline)
	r.equal("outcomes", r.outcomes(), outcomes)
}

// wantDetails is like want, for a timeline that includes locks and connections.
func (r *trial) wantDetails(timeline, outcomes string) {
	r.t.Helper()
	r.run()
	r.equal("timeline", r.timeline(true), timeline)
	r.equal("outcomes", r.outcomes(), outcomes)
}

// wantReported compares the tasks that were reported with a result.
func (r *trial) wantReported(result report.Result, want string) {
	r.t.Helper()
	var got []string
	for _, e := range r.events {
		if e.Kind == report.Task && e.Result == result {
			got = append(got, e.Host+":"+e.Task)
		}
	}
	slices.Sort(got)
	r.equal(fmt.Sprint(result, " tasks"), strings.Join(got, " "), want)
}

// wantWarnings compares the warnings, each up to its first semicolon.
func (r *trial) wantWarnings(want ...string) {
	r.t.Helper()
	var got []string
	for _, e := range r.events {
		if e.Kind == report.Warning {
			got = append(got, strings.Split(e.Warning, ";")[0])
		}
	}
	r.equal("warnings", got, want)
}

func (r *trial) equal(what string, got, want any) {
	r.t.Helper()
	if !reflect.DeepEqual(got, want) {
		r.t.Errorf("%s:\n got %v\nwant %v", what, got, want)
	}
}
