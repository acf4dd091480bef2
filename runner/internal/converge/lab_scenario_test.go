package converge_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Most tests of this package are tables of scenarios. A scenario gives work (lab_steps_test.go) to hosts in
// memory (lab_session_test.go), and says what they do and what is reported. Its clock is simulated.
//
// That clock stands still while a goroutine waits for a mutex. So if the recipes of several hosts delegate
// to the same one, the scenario needs a single fork.

// scenario shows one rule.
type scenario struct {
	rule string

	check  bool
	config converge.Config     // with 8 forks and a timeout of a minute, unless it has others
	policy recipes.Unreachable // of the stage
	hosts  string              // that do the work; "web1" if empty
	work   steps
	workOf map[string]steps // for the hosts whose work is different
	left   string           // the markers that an earlier run has left on each host
	on     incidents
	run    func(*world) // takes the place of [world.stage]

	// These are checked unless they are empty.
	trips string // what the hosts have done, with "|" between round trips; "none" if nothing
	shows fields

	// These are always checked. In all texts, "..." stands for anything.
	results string        // the events of tasks and hosts
	err     string        // the errors of all hosts
	warns   string        // the warnings
	pending string        // the markers on the hosts afterwards
	took    time.Duration // in whole seconds; a round trip takes a millisecond
}

// fields has the expected values of fields, by paths such as "a.Steps.0.Was". A path starts with the title
// of a task for its last event, with "host" for that of a host, or with a host's name for its counts.
type fields map[string]any

func play(t *testing.T, scenarios []scenario) {
	t.Parallel()
	for _, s := range scenarios {
		t.Run(s.rule, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := &world{scenario: s, t: t, lab: newLab(t, s)}
				w.start(nil)
				if s.run == nil {
					w.stage()
				} else {
					s.run(w)
				}
				w.verify()
			})
		})
	}
}

// world is a scenario while it runs. It does what package schedule does in a real run.
type world struct {
	scenario
	*lab
	t       *testing.T
	ctx     context.Context
	fleet   *converge.Fleet
	stopped func(failing int) error
}

// start gives the world a new fleet. Peers may be nil.
func (w *world) start(peers *converge.Peers) {
	w.ctx, w.cancel = context.WithCancel(w.t.Context())
	cfg := w.config
	cfg.Check = w.check
	cfg.Forks = cmp.Or(cfg.Forks, 8)
	cfg.TaskTimeout = cmp.Or(cfg.TaskTimeout, time.Minute)
	cfg.Open = w.open
	cfg.Events = &event.Emitter{Reporter: w.lab, Audience: fault.Command}
	cfg.Peers = peers
	w.fleet = converge.NewFleet(cfg)
	w.stopped = func(int) error { return nil }
}

func (w *world) host(name string) *converge.Host { return w.fleet.Host(inventory.Host{Name: name}) }

// add gives a host more work.
func (w *world) add(name string, of program.Part) *converge.Part {
	h := w.host(name)
	h.Lock.Require(true)
	return h.Add("main", 0, of, false)
}

// parts gives the hosts the work of the scenario.
func (w *world) parts() (all []*converge.Part) {
	for name := range strings.FieldsSeq(cmp.Or(w.hosts, "web1")) {
		work, differs := w.workOf[name]
		if !differs {
			work = w.work
		}
		all = append(all, w.add(name, program.Part{Work: work}))
	}
	return all
}

// each does the parts as one job.
func (w *world) each(do func(*converge.Part, context.Context), parts ...*converge.Part) {
	w.fleet.Barrier()
	var hosts []*converge.Host
	for _, p := range parts {
		p.Host.Enter(w.policy, w.stopped)
		hosts = append(hosts, p.Host)
	}
	w.fleet.Each(converge.Forks, hosts, func(h *converge.Host) { do(parts[slices.Index(hosts, h)], w.ctx) })
}

// complete checks or applies a part, and reports what it has not reached.
func complete(p *converge.Part, ctx context.Context) {
	p.Run(ctx)
	p.RequireResults()
	p.Skip()
}

// stage checks or applies the work of the scenario.
func (w *world) stage() { w.each(complete, w.parts()...) }

// expect compares the texts of two values.
func (w *world) expect(what string, got, want any) {
	w.t.Helper()
	pattern := strings.ReplaceAll(regexp.QuoteMeta(fmt.Sprint(want)), `\.\.\.`, ".*")
	if !regexp.MustCompile("(?s)^" + pattern + "$").MatchString(fmt.Sprint(got)) {
		w.t.Errorf("%s:\n got %v\nwant %v", what, got, want)
	}
}

func (w *world) verify() {
	if w.trips != "" {
		w.expect("round trips", cmp.Or(w.roundTrips(), "none"), w.trips)
	}
	w.expect("results", w.reported(), w.results)
	var errs, warnings []string
	for _, h := range w.fleet.Hosts() {
		for _, err := range h.Outcome.Errors() {
			errs = append(errs, err.Error())
		}
	}
	for _, e := range w.events {
		if e.Kind == report.Warning {
			warnings = append(warnings, e.Warning)
		}
	}
	w.expect("errors", strings.Join(errs, "; "), w.err)
	w.expect("warnings", strings.Join(warnings, "; "), w.warns)
	w.expect("pending markers", w.markers(), w.pending)
	w.expect("time", time.Since(w.began).Truncate(time.Second), w.took)
	for path, want := range w.shows {
		w.expect(path, w.field(path), want)
	}
	w.fleet.Close()
	for _, s := range w.sessions {
		if s.Status().Open {
			w.t.Errorf("a shell of %s is still open", s.host.Name)
		}
	}
}

func isResult(e report.Event) bool { return e.Kind != report.Progress && e.Kind != report.Warning }

func subject(e report.Event) string { return cmp.Or(e.Task, "host") }

// reported returns the results in order, host by host.
func (w *world) reported() string {
	byHost := map[string][]string{}
	for _, e := range w.events {
		text := subject(e) + " " + string(e.Result)
		if e.Provisional && e.Result != report.Waiting {
			text += " provisionally"
		}
		if isResult(e) {
			byHost[e.Host] = append(byHost[e.Host], text)
		}
	}
	var all []string
	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		all = append(all, w.label(host)+strings.Join(byHost[host], ", "))
	}
	return strings.Join(all, "; ")
}

// field returns the value at a path of [fields].
func (w *world) field(path string) any {
	names := strings.Split(path, ".")
	var v reflect.Value
	if counts, ok := w.fleet.Counts()[names[0]]; ok {
		v = reflect.ValueOf(counts)
	}
	for _, e := range w.events {
		if isResult(e) && subject(e) == names[0] {
			v = reflect.ValueOf(e)
		}
	}
	return fieldOf(v, names[1:])
}

func fieldOf(v reflect.Value, names []string) any {
	for _, name := range names {
		v = reflect.Indirect(v)
		index, _ := strconv.Atoi(name)
		switch {
		case v.Kind() == reflect.Struct:
			v = v.FieldByName(name)
		case v.Kind() == reflect.Slice && index < v.Len():
			v = v.Index(index)
		default:
			return "missing"
		}
	}
	return v
}

// progress returns what the hosts were said to be busy with.
func (w *world) progress() string {
	var all []string
	for _, e := range w.events {
		if e.Kind == report.Progress {
			all = append(all, cmp.Or(strings.TrimSpace(e.Task+" "+e.Line), "idle"))
		}
	}
	return strings.Join(all, ", ")
}
