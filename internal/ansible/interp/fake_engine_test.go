package interp_test

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type mode bool

const (
	applies mode = false
	checks  mode = true
)

// engine is one run. Its hosts take turns, so their order is always the same.
type engine struct {
	*lab
	mode   mode
	builds map[string]*recipes.Play // by queue; there is only "" without workers
	hosts  map[string]*host
	halted bool
	memory sync.Map
	outbox []func() error // delivers what hosts have published

	controlNode forecast
}

// host is what a run knows of one.
type host struct {
	name      string
	err       error
	cleared   bool // its failure ends with the stage
	login     inventory.Host
	unclaimed records
	forecast  forecast
}

// workers divides the hosts among several builds of the play, by the first letter of their names.
type workers struct {
	request durable.Request
	journal map[string][][]byte // the recorded values
	replays bool                // the run takes over from the one that has written the journal
}

// try runs the recipes, and returns the errors of all hosts.
func (l *lab) try(m mode, rs ...recipes.Recipe) (result, error) {
	l.result = result{waits: map[string]int{}, secrets: &secret.Set{}}
	e := &engine{lab: l, mode: m, builds: map[string]*recipes.Play{}, hosts: map[string]*host{}}
	err := e.run(rs)
	for _, name := range slices.Sorted(maps.Keys(e.hosts)) {
		err = errors.Join(err, e.hosts[name].err)
		for record := range e.hosts[name].unclaimed {
			l.warn("no handler has claimed the pending record " + record)
			l.leftover = true
		}
	}
	return l.result, err
}

func (l *lab) warn(text string) {
	if !slices.Contains(l.Warnings, text) {
		l.Warnings = append(l.Warnings, text)
	}
}

func (l *lab) selects(host string) bool {
	if l.limit == "" {
		return true
	}
	hosts, err := l.inv.Match(l.limit)
	l.must(err)
	return slices.ContainsFunc(hosts, func(h inventory.Host) bool { return h.Name == host })
}

// queueOf returns the worker that runs a host.
func (l *lab) queueOf(host string) string {
	if l.workers == nil {
		return ""
	}
	first := l.inv.Hosts()[0].Name
	if _, listed := l.inv.Host(host); !listed {
		return first[:1]
	}
	return host[:1]
}

// Context has the lab's settings.
func (l *lab) Context() context.Context {
	ctx := program.WithBuild(l.T.Context(), func(b *program.Build) {
		b.Roles = l.roles
		b.Limit = l.selects
		b.ForPlan = l.book != nil
	})
	if l.observer != nil {
		ctx = observe.With(ctx, l.observer)
	}
	if l.book != nil {
		ctx = l.book.Building(ctx)
	}
	if l.workers != nil {
		ctx = durable.WithWorker(ctx, &durable.Worker{Request: l.workers.request})
	}
	return ctx
}

func (l *lab) build(rs ...recipes.Recipe) (*recipes.Play, error) {
	return l.filter.Build(l.Context(), nil, l.inv, nil, rs...)
}

func segmentOf(s *recipes.Stage) program.Segment { return program.Unwrap(s.Handle())[0] }

func (e *engine) run(rs []recipes.Recipe) (err error) {
	var built *recipes.Play
	for _, h := range e.inv.Hosts() {
		if e.builds[e.queueOf(h.Name)] != nil {
			continue
		}
		built, err = e.build(rs...)
		if err != nil {
			return err
		}
		e.builds[e.queueOf(h.Name)] = built
	}
	for _, text := range built.Warnings {
		e.warn(text)
	}
	e.secrets.Add(secret.Convert(built.Concealed(), sh.Secret.Reveal)...)
	for i := 0; i < len(built.Stages) && !e.halted && err == nil; i++ {
		err = e.stage(i, built.Stages[i].Serial)
	}
	return err
}

// roster returns the hosts of a stage, on which all workers must agree.
func (e *engine) roster(stage int) (names []string, err error) {
	for _, built := range e.builds {
		var hosts []inventory.Host
		for _, h := range built.Stages[stage].Hosts {
			hosts = append(hosts, h.Host)
		}
		if play := segmentOf(built.Stages[stage]).Late; play != nil {
			hosts, err = play.Flow.Roster()
		}
		var own []string
		for _, h := range slices.DeleteFunc(hosts, func(h inventory.Host) bool { return !e.selects(h.Name) }) {
			own = append(own, h.Name)
			e.hosts[h.Name] = cmp.Or(e.hosts[h.Name], &host{name: h.Name, login: h, unclaimed: maps.Clone(e.pending[h.Name])})
		}
		if names != nil && !slices.Equal(names, own) {
			e.Errorf("one worker has the hosts %s, and another %s", names, own)
		}
		names = own
	}
	return names, err
}

func (e *engine) stage(stage int, serial recipes.Batches) error {
	all, err := e.roster(stage)
	for i, rest := 0, all; len(rest) > 0 && !e.halted; i++ {
		size := min(serial.Size(i, len(all)), len(rest))
		healthy := slices.DeleteFunc(slices.Clone(rest[:size]), func(name string) bool { return e.hosts[name].err != nil })
		e.batch(stage, &program.Batch{Hosts: healthy, Size: size})
		rest = rest[size:]
	}
	for _, h := range e.hosts {
		if h.cleared {
			h.err = nil
			h.cleared = false
		}
	}
	return err
}

// turn is a host that is in [driver.Wait].
type turn struct {
	driver   *driver
	position []int
	resume   func() ([]int, bool)
}

// batch runs in rounds. In each, the hosts at the earliest position go on to their next wait.
func (e *engine) batch(stage int, b *program.Batch) {
	var waiting []*turn
	for _, name := range b.Hosts {
		d := &driver{engine: e, host: e.hosts[name], stage: stage, batch: b}
		resume, stop := iter.Pull(d.work)
		defer stop()
		waiting = append(waiting, &turn{driver: d, resume: resume})
	}
	if e.reversed {
		slices.Reverse(waiting)
	}
	for len(waiting) > 0 {
		earliest := slices.MinFunc(waiting, func(a, b *turn) int { return slices.Compare(a.position, b.position) }).position
		halted := e.halted
		var still []*turn
		for _, t := range waiting {
			paused := true
			if slices.Equal(t.position, earliest) {
				t.driver.stopped = halted
				t.position, paused = t.resume()
			}
			if paused {
				still = append(still, t)
			} else if t.driver.host.err != nil {
				b.Failed = append(b.Failed, t.driver.Host())
			}
		}
		waiting = still
		for _, deliver := range e.outbox {
			e.must(deliver())
		}
		e.outbox = nil
	}
}

// work does all that the host has in the stage.
func (d *driver) work(pause func([]int) bool) {
	d.pause = pause
	segment := segmentOf(d.engine.builds[d.engine.queueOf(d.Host())].Stages[d.stage])
	work := []*program.Step{segment.Late}
	if segment.Late == nil {
		work = segment.Parts[d.Host()].Work
	}
	r := &recipeRun{driver: d, results: map[string]program.Result{}, notified: map[string]bool{}}
	d.host.err = r.steps(work, false)
	if len(d.chain) > 0 {
		d.engine.Errorf("%s: a lookahead was certain of %s, but the play has not done it", d.Host(), d.chain[0].step)
	}
}
