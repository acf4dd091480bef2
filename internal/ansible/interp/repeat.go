package interp

import (
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/pin"
	"github.com/hrun-dev/hrun/internal/value"
)

// The run of a saved plan repeats the readings of the clock and the random values of the plan's check.
// The two evaluate templates a different number of times, so a value is found by where it is used.

// repeater returns [vars.Scope.Repeat] for one view, or nil if no plan is made or applied.
func (w *walker) repeater(sc *scope) func(string, value.Place, func() (any, error)) (any, error) {
	if !w.run.book.Values().Active() {
		return nil
	}
	var counts map[string]int
	return func(name string, at value.Place, compute func() (any, error)) (v any, failed error) {
		key := fmt.Sprintf("%s, %s, %s %s %t %d, %s:%d", name, w.identity(), w.host, sc.id(), sc.progress.loops, len(sc.progress.done), filepath.Base(at.File), at.Line)
		if counts == nil {
			counts = map[string]int{}
		}
		counts[key]++
		data, repeated := w.run.book.Values().Get(fmt.Sprint(key, " ", counts[key]), func() []byte {
			if v, failed = compute(); failed != nil {
				return nil
			}
			return w.run.message(sentValue).value(v).data
		})
		if !repeated {
			return v, failed
		}
		_, m := w.run.open(data)
		if v = m.value(); m.err != nil {
			return nil, fmt.Errorf("the plan has a value that this hrun cannot read: %w", m.err)
		}
		return v, nil
	}
}

// identity tells the play from the others of its job, such as one role with other parameters.
func (p *Play) identity() string {
	return fmt.Sprintf("%d %d %.16s", p.run.options.FirstStage, p.number, fingerprint(value.Node{Kind: value.List, Items: p.params}))
}

// repeatDateTime gives facts that were just gathered the time of the plan.
func (c *call) repeatDateTime(facts *jinja.Dict) {
	repeat := c.layers(c.scope, c.locals).Repeat
	for _, name := range []string{"date_time", "ansible_date_time"} {
		now, has := facts.Lookup(name)
		if !has || repeat == nil {
			continue
		}
		if then, err := repeat(pin.Clock+" of the host", c.task.Place, func() (any, error) { return now, nil }); err == nil {
			facts.Set(name, then)
		}
		if c.scope.delegate == "" {
			c.run.with(c.host, func(s *hostState) { s.clock = jinja.DictOf(name, now) })
		}
	}
}

// currentFacts returns [vars.Scope.CurrentFacts]. Only a check has them: a plan is out of date if a condition
// has turned with the time, but the tasks of its run must agree on one date_time.
func (w *walker) currentFacts() (facts *jinja.Dict) {
	w.run.with(w.host, func(s *hostState) { facts = s.clock })
	return facts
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
