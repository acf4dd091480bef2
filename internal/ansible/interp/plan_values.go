package interp

import (
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/message"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/value"
)

// The run of a saved plan must do what was reviewed, even if that depends on the time or on chance:
//
//	- copy: {src: app.conf, dest: "/backup/app-{{ ansible_date_time.epoch }}.conf"}
//
// So it repeats the readings of the clock and the random values of the plan's check; see [planValues].
// Conditions are the exception: they get the present time, or "the backup is recent" would hold for ever.

// withdrawUnshown follows a waiting call. A plan has nothing of it, unless that is a step, the digest of a
// bridged module, or a title with values.
func (c *call) withdrawUnshown() {
	hasSteps := c.changes || c.planned || c.bridged != nil
	titleHasValues := c.task.Loop != nil || jinja.IsTemplate(c.task.Name)
	if !hasSteps && !titleHasValues {
		(&planValues{walker: c.walker, scope: c.scope}).withdraw()
	}
}

// repeatDateTime gives facts that were just gathered the time of the plan. It returns the change that would
// set the present time instead, or nil. If an earlier change may alter the time, as one of the time zone
// does, only checks repeat it, and what the plan shows of it is provisional.
func (c *call) repeatDateTime(facts *jinja.Dict) (present varChange) {
	repeat := c.layers(c.scope, c.locals).Repeat
	if repeat == nil {
		return nil
	}
	if c.reliesOnProvisional() {
		(&planValues{walker: c.walker, scope: c.scope}).withdraw()
	}
	gathered := &jinja.Dict{}
	for _, name := range []string{"date_time", "ansible_date_time"} {
		now, has := facts.Lookup(name)
		if !has {
			continue
		}
		then, err := repeat(planinput.Clock+" of the host", c.task.Place, func() (any, error) { return now, nil })
		if err == nil && jinja.Equal(zoneOf(then), zoneOf(now)) {
			facts.Set(name, then)
		}
		gathered.Set(name, now)
		c.run.vars.NotePresent("date_time")
		c.run.vars.NotePresent("ansible_date_time")
		present = func(s vars.State) vars.State { return s.WithFacts(gathered) }
	}
	return present
}

// zoneOf returns the time zone in the fact date_time. A plan's time is of no use in another one.
func zoneOf(dateTime any) []any {
	m, ok := dateTime.(jinja.Mapping)
	if !ok {
		return nil
	}
	name, _ := m.Get("tz")
	offset, _ := m.Get("tz_offset")
	return []any{name, offset}
}

// presentFacts returns the change that set_fact would make without the time of a plan, or nil if that is the same.
func (c *call) presentFacts(facts *jinja.Dict) varChange {
	var present *jinja.Dict
	for _, args := range c.task.Args {
		for _, e := range args.Pairs {
			if _, set := facts.Lookup(e.Key); !set {
				continue
			}
			if v, differs := c.view.PresentValue(e.Key, e.Value); differs {
				present = withLocals(present, jinja.DictOf(e.Key, c.factValue(e.Key, v)))
			}
		}
	}
	if present == nil {
		return nil
	}
	return func(s vars.State) vars.State {
		for name, v := range present.All {
			s = s.WithSet(name.(string), v)
		}
		return s
	}
}

// definePresent makes a change, which may be nil, to the variables that conditions see.
func (c *call) definePresent(present varChange) {
	if present != nil {
		c.define(func(s vars.State) vars.State { return s.WithPresent(present) })
	}
}

// noteArguments precedes a module, which may name things after the time of a plan.
func (c *call) noteArguments() {
	if c.ahead != nil || c.run.actions[c.task.Module].run != nil {
		return
	}
	c.view.NoteArguments(c.task.Args...)
	if c.task.Loop != nil {
		c.view.NoteArguments(c.task.Loop.Items)
	}
}

// shuffle puts the play's hosts in a random order, which a plan repeats.
func (p *Play) shuffle(names []string) {
	var seed [32]byte
	rand.Read(seed[:])
	if values := p.run.book.Values(); values.Active() {
		planned, _ := values.Get("order, "+p.identity(), func() []byte { return seed[:] })
		copy(seed[:], planned)
	}
	mathrand.New(mathrand.NewChaCha8(seed)).Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
}

// planValues are the readings of the clock and the random values of one call. The check of a saved plan
// stores them, and its run repeats them. The two evaluate templates a different number of times, so a
// value is found by where it is used.
type planValues struct {
	walker *walker
	scope  *scope
	counts map[string]int // how often each place has asked so far; may be nil
}

// repeater returns [vars.Scope.Repeat] for one view, or nil if no plan is made or applied.
func repeater(w *walker, sc *scope) func(string, value.Place, func() (any, error)) (any, error) {
	if !w.run.book.Values().Active() {
		return nil
	}
	return (&planValues{walker: w, scope: sc}).get
}

// get returns the plan's value for a function at a place in a template, or else computes it.
func (p *planValues) get(name string, at value.Place, compute func() (any, error)) (v any, failed error) {
	r := p.walker.run
	user := p.user()
	if p.walker.check == nil && r.book.Values().IsWithdrawn(user) {
		return compute()
	}
	key := fmt.Sprintf("%s, %s, %s:%d", name, user, filepath.Base(at.File), at.Line)
	if p.counts == nil {
		p.counts = map[string]int{}
	}
	p.counts[key]++
	data, repeated := r.book.Values().Get(fmt.Sprint(key, " ", p.counts[key]), func() []byte {
		v, failed = compute()
		if failed != nil {
			return nil
		}
		return r.message(sentValue).ForPlan().Value(v).Bytes()
	})
	if !repeated {
		return v, failed
	}
	_, m := message.Open(data, r.vars)
	v = m.Value()
	if m.Err() != nil {
		return nil, fmt.Errorf("the plan has a value that this hrun cannot read: %w", m.Err())
	}
	return v, nil
}

// user identifies the call. Saved plans store this text.
func (p *planValues) user() string {
	sc := p.scope
	return fmt.Sprintf("%s, %s %s %t %d", p.walker.identity(), p.walker.host, sc.id(), sc.progress.loops, len(sc.progress.done))
}

// withdraw keeps the values that the call has in a plan's check out of the plan's run.
func (p *planValues) withdraw() {
	if values := p.walker.run.book.Values(); values.Active() {
		values.Withdraw(p.user())
	}
}

// identity tells the play from the others of its job, such as one role with other parameters.
func (p *Play) identity() string {
	return fmt.Sprintf("%d %d %.16s", p.run.options.FirstStage, p.number, inputs.Fingerprint(value.Node{Kind: value.List, Items: p.params}))
}
