package interp_test

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
)

// driver is the fake [program.Driver] of one host in one stage.
type driver struct {
	engine *engine
	host   *host
	stage  int
	batch  *program.Batch
	flow   *program.Flow

	pause   func(position []int) bool
	stopped bool
	changed bool   // a verdict has reported a change
	chain   []link // what a lookahead was certain of, and the walker has yet to do
}

// records has the notes of each pending handler, by the name of its record.
type records map[string][]string

var errStopped = errors.New("the run has stopped")

func (d *driver) Host() string              { return d.host.name }
func (d *driver) Batch() *program.Batch     { return d.batch }
func (d *driver) Filter() program.Filter    { return d.flow.Filter }
func (d *driver) Selected(host string) bool { return d.engine.selects(host) }
func (d *driver) Limit() string             { return d.engine.limit }
func (*driver) Forks() int                  { return 5 }
func (*driver) TaskTimeout() time.Duration  { return 0 }
func (d *driver) Check() bool               { return d.engine.mode == checks }
func (d *driver) Reviewed() bool            { return d.engine.book != nil }
func (d *driver) Shared() bool              { return len(d.engine.builds) > 1 }
func (d *driver) Mask(text string) string   { return d.engine.secrets.Certain().Text(text) }
func (d *driver) Shown(text string) string  { return d.engine.secrets.Text(text) }
func (d *driver) Conceal(secret string)     { d.engine.secrets.Add(secret) }
func (d *driver) NoteLiteral(string)        {}

func (d *driver) Infer(text string, k secret.Kind) { d.engine.secrets.AddAs(k, text) }
func (d *driver) Printed(text string) string       { return d.engine.secrets.Strict().Text(text) }
func (d *driver) Warn(warning string)              { d.engine.warn(warning) }
func (d *driver) Skip(v program.Verdict)           { d.engine.skips = append(d.engine.skips, v) }
func (d *driver) LookupActed()                     { d.Expire() }
func (d *driver) Expire()                          { d.engine.expired++ }
func (d *driver) Stop()                            { d.engine.halted = true }
func (d *driver) Resume()                          { d.engine.halted = false }
func (d *driver) Login(h inventory.Host)           { d.host.login = h }

func (d *driver) ClearFailures(host string, cleared bool) { d.engine.hosts[host].cleared = cleared }

func (d *driver) Elsewhere(host string) bool {
	return d.engine.queueOf(host) != d.engine.queueOf(d.Host())
}

func (d *driver) Description() (*prune.Description, bool) {
	if d.engine.claims == nil {
		return nil, false
	}
	return d.engine.claims.Of("project", "", d.Host()), false
}

func (d *driver) Wait(position []int) error {
	d.engine.waits[d.Host()]++
	resumed := d.pause(position)
	if !resumed || d.stopped {
		return errStopped
	}
	return nil
}

func (d *driver) Sleep(length time.Duration, _, _ string) error {
	d.engine.pauses = append(d.engine.pauses, length)
	if d.engine.sleeps {
		time.Sleep(length)
	}
	return nil
}

// isDown reports whether a host cannot be reached, which tests arrange with the address "down".
func isDown(h inventory.Host) bool { return cmp.Or(h.Connection.Address, h.Name) == "down" }

var errDown = errors.New("no way in")

func (d *driver) Reconnect(time.Duration) error {
	d.engine.logins++
	if isDown(d.host.login) {
		return &program.Failure{Err: errDown}
	}
	return nil
}

func (d *driver) Do(s *program.Step, ahead program.Lookahead) (program.Outcome, error) {
	shell := *cmp.Or(s.On, &d.host.login)
	if isDown(shell) {
		d.engine.logins++
		return program.Outcome{}, &program.Unreachable{Err: errDown}
	}
	o, err := d.plan(s)
	d.engine.steps = append(d.engine.steps, sentStep{s, d.Host(), shell.Connection, o.Changed})
	d.lookAhead(s, o, ahead)
	switch {
	case err != nil || s.DryRun:
	case d.Check():
		err = d.foresee(s, o)
	case o.Changed:
		for _, m := range s.Notify {
			d.writeMarker(m)
		}
		err = d.change(s, &o)
	}
	if d.engine.onStep != nil {
		err = cmp.Or(d.engine.onStep(s, ahead, &o), err)
	}
	if err != nil {
		d.chain = nil
	} else if o.Changed && !o.Planned {
		err = d.Mark(false, s.Ordering().RemovesRecords...)
	}
	if errors.As(err, new(*program.Waiting)) {
		return program.Outcome{}, err
	}
	return o, err
}

func (d *driver) Report(v program.Verdict) error {
	e := report.Event{
		Kind: report.Task, Stage: strconv.Itoa(d.stage), Host: d.Host(), ID: v.ID, Task: d.Shown(v.Title), Result: report.OK,
	}
	if !v.Hidden {
		e.Found = d.Shown(v.Message)
	}
	switch {
	case v.Err != nil && v.Rescued:
		e.Result = report.Rescued
	case v.Err != nil:
		e.Result = report.Failed
	case v.Waits != nil:
		e.Result = report.Waiting
	case v.Skipped:
		e.Result = report.Skipped
	case v.Changed && d.Check():
		e.Result = report.Planned
	case v.Changed:
		e.Result = report.Changed
	}
	d.engine.events = append(d.engine.events, e)
	d.engine.verdicts = append(d.engine.verdicts, v)
	d.changed = d.changed || v.Changed
	d.host.forecast.report(v)
	if v.Err == nil {
		return nil
	}
	if v.Hidden {
		v.Err = errors.New("the reason is hidden")
	}
	return fmt.Errorf("%s: %s: %w", d.Host(), v.Title, v.Err)
}

func (d *driver) Claim(_ program.Claimant, belongs func(program.Record) bool) (claimed []program.Record) {
	for _, name := range slices.Sorted(maps.Keys(d.host.unclaimed)) {
		r := program.Record{Name: name, Notes: d.host.unclaimed[name], Path: "/owed/" + name, Origin: d.engine.origins[d.Host()+name]}
		if belongs(r) {
			claimed = append(claimed, r)
			delete(d.host.unclaimed, name)
		}
	}
	return claimed
}

func (d *driver) Mark(pending bool, all ...program.Record) error {
	if d.Check() {
		return nil
	}
	if d.engine.origins == nil {
		d.engine.origins = map[string]program.Origin{}
	}
	if d.engine.pending[d.Host()] == nil {
		d.engine.pending[d.Host()] = records{}
	}
	for _, r := range all {
		if pending {
			d.engine.origins[d.Host()+r.Name] = cmp.Or(d.engine.origins[d.Host()+r.Name], r.Origin)
			d.engine.pending[d.Host()][r.Name] = slices.Compact(slices.Concat(d.host.unclaimed[r.Name], r.Notes))
		} else {
			delete(d.engine.pending[d.Host()], r.Name)
			delete(d.engine.origins, d.Host()+r.Name)
		}
	}
	return nil
}

// writeMarker is what a change does first.
func (d *driver) writeMarker(m program.Marker) {
	notes := reflect.ValueOf(m).FieldByName("notes").String() // otherwise only its script has them
	lines := strings.FieldsFunc(notes, func(r rune) bool { return r == '\n' })
	lines = slices.DeleteFunc(lines, handlerid.IsNote) // the engine keeps those to itself
	d.engine.must(d.Mark(true, program.Record{Name: m.Name, Notes: lines, Origin: m.Origin}))
}

func (d *driver) Publish(message []byte) {
	for queue, built := range d.engine.builds {
		if queue == d.engine.queueOf(d.Host()) {
			continue
		}
		play := segmentOf(built.Stages[d.stage]).Late.Flow.Sharing
		d.engine.outbox = append(d.engine.outbox, func() error { return play.Receive(seenFrom{d, queue}, message) })
	}
}

// seenFrom is the driver of a host as another worker has it.
type seenFrom struct {
	*driver
	queue string
}

func (s seenFrom) Elsewhere(host string) bool { return s.engine.queueOf(host) != s.queue }

func (d *driver) Record(id string, optional bool, compute func() []byte) ([]byte, bool, error) {
	w := d.engine.workers
	id = d.Host() + " " + id
	switch {
	case w == nil || w.journal == nil:
		return compute(), false, nil
	case !w.replays:
		v := compute()
		if v != nil {
			w.journal[id] = append(w.journal[id], v)
		}
		return v, false, nil
	case len(w.journal[id]) > 0:
		v := w.journal[id][0]
		w.journal[id] = w.journal[id][1:]
		return v, true, nil
	case optional:
		return nil, true, nil
	}
	return nil, true, errors.New("the journal lacks " + id)
}
